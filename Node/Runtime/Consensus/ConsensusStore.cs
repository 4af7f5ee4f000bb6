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
    /// <summary>
    /// The size in bytes of the largest entry in which a flipped bit is corrected if the group has other members. Larger entries are
    /// fetched from those members.
    /// </summary>
    /// <remarks>
    /// The checksum has 32 bits, and an entry of 16 KiB has 2^17 bits. So about one in 30,000 cases of heavier damage is mistaken for a
    /// single flipped bit. The replicas then differ, which the comparison of their state hashes finds.
    /// </remarks>
    private const int CorrectedBytesMax = 16 << 10;

    private static readonly TimeSpan s_progressEvery = TimeSpan.FromSeconds(2);

    /// <summary>The suffix of a recovered log's folder until it replaces the old one.</summary>
    public const string Recovered = ".recovered";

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

    /// <summary>Like <see cref="Open"/>, but also corrects each entry in which a single bit has flipped.</summary>
    /// <remarks>
    /// A leader would send a damaged entry again, but there may be no leader. Let node 1 have a flipped bit in entry 11, node 2 in entry
    /// 12, and node 3 in entry 13. A node with a damaged entry does not campaign, so nobody is elected. A cluster of one node has nobody to
    /// ask at all.
    /// </remarks>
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
    /// Prepares a group that was read from the disk for its start. Damaged entries do not prevent the start: either the snapshot replaces
    /// them, or the log ends before them and the peers send them again. Invariant: afterwards, the commit index covers a snapshot that lies
    /// within the readable log.
    /// </summary>
    /// <exception cref="StorageException">The log has lost more than its peers could send to this member.</exception>
    public static void Mend(WriteAheadLog log, GroupLog group, string folder)
    {
        DropDamageUnderSnapshot(log, group);
        RequirePromises(group, folder);
        group.DoubtBehindLost();
        CommitUpToSnapshot(log, group);

        var snapshot = group.LatestSnapshot?.Metadata.Index ?? LogIndex.Zero;
        Invariant.Check(snapshot <= group.HardState.Commit || snapshot > group.LastIndex);
        Invariant.Check(group.LastIndex <= group.StoredLast);
    }

    /// <summary>Returns the configuration with which the Raft core of a group continues from its stored data.</summary>
    /// <remarks>
    /// Node 2 has stored entries up to 20, and entry 15 is damaged. Its core then sees a log that ends at 14. But node 2 may have
    /// acknowledged entry 20, and may be the only node besides the leader that had it. If it voted for node 3, whose log ends at 17, a
    /// committed entry would be lost. <see cref="RaftConfig.LostUpTo"/> is therefore 20: the core knows that it has acknowledged more
    /// entries than it can read.
    /// </remarks>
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

    /// <summary>Removes the entries that the snapshot contains, if one of them is damaged.</summary>
    /// <remarks>
    /// The log has entries 1 to 30, entry 12 is damaged, and the snapshot is at 20. The readable log ends at 11, before the state from
    /// which the node starts. Once entries 1 to 20 are removed, the log continues from the snapshot with 21 to 30, and the node needs
    /// nothing from its peers.
    /// </remarks>
    private static void DropDamageUnderSnapshot(WriteAheadLog log, GroupLog group)
    {
        if (group.HasUnknown && group.LatestSnapshot is { } snapshot && snapshot.Metadata.Index > group.LastIndex)
        {
            group.CompactUnder(snapshot);
            log.Commit();
        }
    }

    /// <summary>
    /// Refuses to start a member that has lost the record of its last vote, or of which entries it has acknowledged. The node can only
    /// return as a new member, which gets all data from its peers.
    /// </summary>
    /// <remarks>
    /// The vote: node 2 votes for node 1 in term 5, and loses that record. After a restart, it could vote for node 3 in term 5, and the
    /// term would have two leaders.
    /// <para>
    /// The end of the log: leader 1 commits entry 20 with the acknowledgement of node 2. Node 2 loses the end of its log, and cannot tell
    /// how many entries it has lost. If node 1 fails, node 2 could elect node 3, whose log ends at 19, and entry 20 would be lost.
    /// </para>
    /// </remarks>
    private static void RequirePromises(GroupLog group, string folder)
    {
        if (group.IsHardStateUnknown || group.IsTailUncertain)
        {
            var what = group.IsHardStateUnknown ? "its last vote" : "the end of its acknowledged entries";
            throw Lost(folder, $"{what} is damaged");
        }
    }

    /// <summary>Raises the stored commit index to the snapshot, which contains only committed entries.</summary>
    /// <remarks>
    /// A new commit index alone is not worth a sync. So a node can sync commit index 15, apply entries up to 20, store a snapshot at 20,
    /// and crash. Its core would start with entry 20 applied, but only 15 committed.
    /// </remarks>
    private static void CommitUpToSnapshot(WriteAheadLog log, GroupLog group)
    {
        if (group.LatestSnapshot is { Metadata: var latest } && latest.Index > group.HardState.Commit && latest.Index <= group.LastIndex)
        {
            var state = group.HardState;
            group.SetHardState(state with { Term = state.Term < latest.Term ? latest.Term : state.Term, Commit = latest.Index });
            log.Commit();
        }
    }
}
