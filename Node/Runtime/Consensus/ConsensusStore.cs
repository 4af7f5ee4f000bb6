using System.Diagnostics;
using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Logging;
using Wetware.Client.Identity;
using Wetware.Core;
using Wetware.Core.Files;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Host.Consensus.Storage;
using Wetware.Raft;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Files;

namespace Wetware.Host.Consensus;

/// <summary>
/// Opens the write-ahead log of a data folder, prepares its Raft groups for a start, and writes the first state of a recovered cluster.
/// </summary>
/// <remarks>
/// A stored group starts in three steps: <see cref="RequireSnapshot"/> refuses a log that lacks the snapshot with which it begins,
/// <see cref="Mend"/> resolves inconsistencies from a crash or damage, and <see cref="Configure"/> tells the Raft core where to continue.
/// </remarks>
internal static class ConsensusStore
{
    private static readonly TimeSpan s_progressEvery = TimeSpan.FromSeconds(2);

    /// <summary>The suffix of a recovered log's folder until it replaces the old one.</summary>
    public const string Recovered = ".recovered";

    /// <inheritdoc cref="SpacePlan.NewLogBytes"/>
    public static long NewLogBytes => new SpacePlan(LogLimits.SegmentBytesDefault, FreeBytes: 0).NewLogBytes;

    /// <summary>
    /// Renames a recovered log to <paramref name="folder"/> if the old log is gone. A crash may have interrupted the recovery between these
    /// two steps.
    /// </summary>
    public static void FinishRecovery(string folder)
    {
        if (!Directory.Exists(folder) && Directory.Exists(folder + Recovered))
        {
            DiskSync.Rename(folder + Recovered, folder);
        }
    }

    /// <summary>
    /// Returns the hash of a namespace (the name of a cluster). The log stores it, so that a node of another cluster refuses the folder.
    /// </summary>
    public static ulong ClusterOf(string ns) => BitConverter.ToUInt64(SHA256.HashData(Encoding.UTF8.GetBytes(ns)));

    /// <summary>
    /// Opens or creates the log. The incarnation (a random number that is chosen when the log is created) in
    /// <see cref="WriteAheadLog.Identity"/> determines the peer's member number.
    /// </summary>
    /// <exception cref="StorageException">
    /// The log belongs to another peer, is damaged, cannot be extended, or has another format.
    /// </exception>
    public static WriteAheadLog Open(string folder, in PeerId peer, string ns, ILogger logger, bool allowsMissingTail = false)
    {
        var told = Stopwatch.GetTimestamp();
        var lack = "";
        try
        {
            FinishRecovery(folder);
            var files = new DiskFileSystem(folder);
            if (files.FreeBytes is var free && free < NewLogBytes && !File.Exists(Path.Combine(folder, FileNames.Identity)))
            {
                lack = $"; a new node needs {NewLogBytes >> 20} MiB of free space before its data, and the disk has {free >> 20} MiB";
                Log.VolumeTooSmall(logger, NewLogBytes >> 20, free >> 20);
            }

            var incarnation = BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));
            return WriteAheadLog.Open(
                files,
                new LogOptions
                {
                    Identity = new LogIdentity(ClusterOf(ns), MemberInfo.NodeOf(peer, 0), incarnation),
                    StartsSmall = true,
                    KeepsBallast = true,
                    AllowsMissingTail = allowsMissingTail,
                    Progress = (done, total) =>
                    {
                        if (Stopwatch.GetElapsedTime(told) > s_progressEvery)
                        {
                            told = Stopwatch.GetTimestamp();
                            Log.ReadingLog(logger, done >> 20, total >> 20);
                        }
                    },
                }
            );
        }
        catch (WrongStorageException failure)
        {
            throw new StorageException(
                $"log {failure.Message}; restore the identity.pem and the namespace with which it was written, or choose "
                    + "another folder (--data, or DataFolder)",
                failure
            );
        }
        catch (LogException failure)
        {
            throw new StorageException($"log {folder}: {failure.Message}{lack}", failure);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new StorageException($"log {folder}: {StorageFault.Explain(failure)}", failure);
        }
    }

    /// <summary>
    /// Says what a new log would have to copy of a log's parts, if it is the successor: all of them on a disk without hard links, and
    /// otherwise those in the log's own segments.
    /// </summary>
    public static long UnsharableBytes(WriteAheadLog log, long sharedBytes) =>
        log.Snapshots.Parts.CanShare()
            ? Math.Min(sharedBytes, log.Snapshots.Parts.Files.Segments.PartsOf(areRetained: false).Sum(static part => (long)part.Bytes))
            : sharedBytes;

    /// <summary>Opens a new log whose snapshots take the files of an old one on the same disk. The old log keeps its content.</summary>
    public static WriteAheadLog OpenSuccessor(WriteAheadLog old, string folder, in PeerId peer, string ns, ILogger logger)
    {
        // This comes first, because it needs the room that the new log's segment then takes.
        if (old.Snapshots.Parts.CanShare())
        {
            old.Snapshots.Parts.DetachRetained();
        }

        var log = Open(folder, peer, ns, logger);
        log.Snapshots.Parts.Predecessor = old.Snapshots.Parts;
        return log;
    }

    /// <summary>Like <see cref="Open"/>, but also corrects each entry in which a single bit has flipped.</summary>
    public static WriteAheadLog OpenCorrected(string folder, in PeerId peer, string ns, ILogger logger)
    {
        var log = Open(folder, peer, ns, logger);
        var corrected = GroupStart.CorrectBits(log);
        if (corrected == 0)
        {
            return log;
        }

        Log.BitsCorrected(logger, corrected);
        log.Dispose();
        return Open(folder, peer, ns, logger);
    }

    /// <exception cref="StorageException">The snapshot with which the log begins is missing.</exception>
    public static void RequireSnapshot(GroupLog group, string folder)
    {
        if (group.LacksSnapshot)
        {
            throw Lost(folder, $"the snapshot of the entries up to {group.FirstIndex.Previous} is missing or damaged");
        }
    }

    /// <summary>
    /// Searches an exception and its inner exceptions for log damage; returns null if there is none. A log in the format of another release
    /// does not count as damaged.
    /// </summary>
    public static LogFormatException? DamageIn(Exception? failure) =>
        failure switch
        {
            null or LogVersionException => null,
            LogFormatException damage => damage,
            _ => DamageIn(failure.InnerException),
        };

    private static StorageException Lost(string folder, string what) => new($"log {folder}: {what}", new LogFormatException(what));

    /// <summary>Whether a group has no stored data.</summary>
    public static bool IsEmpty(GroupLog group) =>
        group.LatestSnapshot is null && group.StoredLast == LogIndex.Zero && group.HardState.IsEmpty;

    /// <summary>
    /// Prepares a group that was read from the disk for its start. It refuses a member that has lost the record of its last vote, or of
    /// which entries it has acknowledged. The node can only return as a new member, which gets all data from its peers.
    /// </summary>
    /// <exception cref="StorageException">The log has lost more than its peers could send to this member.</exception>
    public static void Mend(WriteAheadLog log, GroupLog group, string folder)
    {
        if (GroupStart.LostPromise(group) is { } lost)
        {
            throw Lost(folder, lost);
        }

        var pending = log.PendingBytes;
        GroupStart.Mend(group);
        if (log.PendingBytes != pending)
        {
            log.Commit();
        }
    }

    /// <summary>Returns the configuration with which the Raft core of a group continues from its stored data.</summary>
    public static RaftConfig Configure(GroupLog stored, NodeId self, ulong seed) =>
        GroupStart.Complete(
            stored,
            new()
            {
                Id = self,
                Storage = stored,
                Seed = seed,
                AsyncStorageWrites = true,
                AlignHeartbeats = true,
                QuietCommits = true,
                ReadsConfirmLeader = true,
                ForwardProposals = false,
                ApplyingBytesMax = Limits.ApplyingBytesMax,
                InflightBytesMax = Limits.InflightBytesMax,
                AsksAfterRestart = true,
                SkipsTerms = true,
            }
        );

    /// <summary>
    /// Makes this node the only voter of a new cluster that is restored or recovered from the state of another one. The log starts with a
    /// snapshot.
    /// </summary>
    /// <param name="log">An empty log.</param>
    /// <param name="group">The group in the log.</param>
    /// <param name="self">This node.</param>
    /// <param name="state">The replicated state with which the new cluster starts.</param>
    /// <param name="index">The index at which the new log starts, after all entries that the state includes.</param>
    /// <param name="term">The first term of the new cluster.</param>
    /// <param name="former">The members of the old cluster.</param>
    public static void Continue(
        WriteAheadLog log,
        GroupLog group,
        MemberInfo self,
        IReplicatedState state,
        LogIndex index,
        Term term,
        MemberDirectory former
    )
    {
        var metadata = new SnapshotMetadata(index, term, ConfState.OfVoters(self.Node));
        group.Install(WriteSnapshot(log, group.Id, metadata, MemberDirectory.Found(self, former), state));
        group.SetHardState(new HardState(term, NodeId.None, index));
        log.Commit();
        Invariant.Check(group.HardState.Commit == index && group.LastIndex == index && !group.LacksSnapshot);
    }

    /// <summary>Writes a snapshot with the members and the state of a group that does not run. The caller installs it in the log.</summary>
    public static Snapshot WriteSnapshot(
        WriteAheadLog log,
        GroupId group,
        SnapshotMetadata metadata,
        MemberDirectory directory,
        IReplicatedState state
    )
    {
        using var writer = log.Snapshots.Begin(group, metadata);
        Invariant.Check(writer.Bytes == 0);
        var output = new SnapshotOutput(writer);
        directory.Save(output);
        using var capture = state.Capture();
        capture.WriteTo(output);
        output.Flush();
        return writer.Complete();
    }
}
