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

/// <summary>Opens the write-ahead log of a data folder, and writes the initial state of a cluster to an empty one.</summary>
internal static class ConsensusStore
{
    /// <summary>
    /// The largest entry that is corrected although peers have it. Random damage of it looks like one bit in one of 30,000 cases, which the
    /// comparison of digests then finds.
    /// </summary>
    private const int CorrectedBytesMax = 16 << 10;

    private static readonly TimeSpan s_progressEvery = TimeSpan.FromSeconds(2);

    /// <summary>The suffix of a recovered log's folder until it replaces the old one.</summary>
    public const string Recovered = ".recovered";

    /// <summary>Moves a recovered log to its place, even if a crash has interrupted that before.</summary>
    public static void FinishRecovery(string folder)
    {
        if (!Directory.Exists(folder) && Directory.Exists(folder + Recovered))
        {
            DiskSync.Rename(folder + Recovered, folder);
        }
    }

    /// <summary>What the identity of a log has of its namespace.</summary>
    public static ulong ClusterOf(string ns) => BitConverter.ToUInt64(SHA256.HashData(Encoding.UTF8.GetBytes(ns)));

    /// <summary>
    /// Opens or creates the log. The incarnation in <see cref="WriteAheadLog.Identity"/> determines the peer's member number.
    /// </summary>
    /// <exception cref="StorageException">
    /// The log belongs to another peer, is damaged, cannot be extended, or has another format.
    /// </exception>
    public static WriteAheadLog Open(string folder, in PeerId peer, string ns, ILogger logger, bool allowsMissingTail = false)
    {
        var told = Stopwatch.GetTimestamp();
        try
        {
            FinishRecovery(folder);
            var incarnation = BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));
            return WriteAheadLog.Open(
                new DiskFileSystem(folder),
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
            throw new StorageException($"log {folder}: {failure.Message}", failure);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new StorageException($"log {folder}: {StorageFault.Explain(failure)}", failure);
        }
    }

    /// <summary>
    /// Like <see cref="Open"/>, and corrects single flipped bits in entries. No peer may be able to send them: there may be none, or each
    /// may have a damaged entry of its own, and then none votes.
    /// </summary>
    public static WriteAheadLog OpenCorrected(string folder, in PeerId peer, string ns, ILogger logger)
    {
        var log = Open(folder, peer, ns, logger);
        var corrected = log.Groups.Sum(static group =>
            group.CorrectBits(group.ConfState is { Voters.Length: 1, Learners.IsEmpty: true } ? int.MaxValue : CorrectedBytesMax)
        );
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

    /// <summary>Finds the damage that has caused a failure; null if there is another cause, such as another version.</summary>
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
    /// Prepares a recovered group for the start. Damaged entries are no problem: either a snapshot replaces them, or the node starts before
    /// them, and its peers send them again. But if the log has lost a vote or the end of the acknowledged entries, the node
    /// could break its promises, and cannot start. Its peers have all data, which it receives as a new member.
    /// </summary>
    /// <exception cref="StorageException">The log has lost more than its peers could send to this member.</exception>
    public static void Mend(WriteAheadLog log, GroupLog group, string folder)
    {
        if (group.HasUnknown && group.LatestSnapshot is { } snapshot && snapshot.Metadata.Index > group.LastIndex)
        {
            group.CompactUnder(snapshot);
            log.Commit();
        }

        if (group.IsHardStateUnknown || group.IsTailUncertain)
        {
            var what = group.IsHardStateUnknown ? "its last vote" : "the end of its acknowledged entries";
            throw Lost(folder, $"{what} is damaged");
        }

        group.DoubtBehindLost();
        if (group.LatestSnapshot is { Metadata: var latest } && latest.Index > group.HardState.Commit && latest.Index <= group.LastIndex)
        {
            // A commit index alone is not synced. So a snapshot, which contains only committed entries, may be on disk first.
            var state = group.HardState;
            group.SetHardState(state with { Term = state.Term < latest.Term ? latest.Term : state.Term, Commit = latest.Index });
            log.Commit();
        }
    }

    /// <summary>
    /// The configuration with which a group's core starts from the stored data: before the first damaged entry. Its peers will send the
    /// damaged ones.
    /// </summary>
    public static RaftConfig Configure(GroupLog stored, NodeId self, ulong seed) =>
        new()
        {
            Id = self,
            Storage = stored,
            Seed = seed,
            Applied = stored.LatestSnapshot?.Metadata.Index ?? LogIndex.Zero,
            AsyncStorageWrites = true,
            AlignHeartbeats = true,
            QuietCommits = true,
            ReadsConfirmLeader = true,
            ForwardProposals = false,
            ApplyingBytesMax = Limits.ApplyingBytesMax,
            InflightBytesMax = Limits.InflightBytesMax,
            AsksAfterRestart = true,
            SkipsTerms = true,
            LostUpTo = stored.HasUnknown ? stored.StoredLast : LogIndex.Zero,
            LostTermMax = stored.HardState.Term,
        };

    /// <summary>Makes this node the only voter of a cluster that continues another one. The log starts with a snapshot.</summary>
    /// <param name="log">An empty log.</param>
    /// <param name="group">The group in the log.</param>
    /// <param name="self">This node.</param>
    /// <param name="machine">The state.</param>
    /// <param name="index">The start of its log, after all entries that the state includes.</param>
    /// <param name="term">Its first term.</param>
    /// <param name="former">The members of the old cluster.</param>
    public static void Continue(
        WriteAheadLog log,
        GroupLog group,
        MemberInfo self,
        IStateMachine machine,
        LogIndex index,
        Term term,
        MemberDirectory former
    )
    {
        var metadata = new SnapshotMetadata(index, term, ConfState.OfVoters(self.Node));
        group.Install(WriteSnapshot(log, group.Id, metadata, MemberDirectory.Found(self, former), machine));
        group.SetHardState(new HardState(term, NodeId.None, index));
        log.Commit();
    }

    /// <summary>Stores the state of a group that does not run.</summary>
    public static Snapshot WriteSnapshot(
        WriteAheadLog log,
        GroupId group,
        SnapshotMetadata metadata,
        MemberDirectory directory,
        IStateMachine machine
    )
    {
        using var writer = log.Snapshots.Begin(group, metadata);
        Invariant.Check(writer.Bytes == 0);
        var output = new SnapshotOutput(writer);
        directory.Save(output);
        using var capture = machine.Capture();
        capture.WriteTo(output);
        output.Flush();
        return writer.Complete();
    }
}
