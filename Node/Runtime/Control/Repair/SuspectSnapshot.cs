using Microsoft.Extensions.Logging;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Links;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Consensus.Storage;
using Wetware.Host.Consensus.Transport;
using Wetware.Host.Control.State;
using Wetware.Host.Services.Machines.Runner;
using Wetware.Host.Services.Queues.Local;
using Wetware.Protocol.Members;
using Wetware.Raft;
using Wetware.Raft.Log;

namespace Wetware.Host.Control.Repair;

/// <summary>Verifies, corrects or replaces the possibly damaged snapshot of a Raft group, before Raft starts.</summary>
/// <remarks>
/// Invariants:
/// 1. A replacement is at least as new as the node's own snapshot, so the state never goes back.
/// 2. The term never falls, and the vote changes only with the term, so the node cannot vote twice.
/// </remarks>
/// <param name="log">The log.</param>
/// <param name="group">The group in the log. It has a snapshot, or has lost it.</param>
/// <param name="self">This member.</param>
/// <param name="progress">Receives a human-readable description of the current step.</param>
/// <param name="logger">Logs the damage and the progress.</param>
/// <param name="time">The clock of the node.</param>
internal sealed class SuspectSnapshot(
    WriteAheadLog log,
    GroupLog group,
    NodeId self,
    Action<string> progress,
    ILogger logger,
    TimeProvider time
)
{
    private const int PieceBytes = Consensus.Limits.BackupPieceBytesMax;

    /// <summary>With this many damaged payloads, the whole snapshot is replaced, which is faster than a call for each payload.</summary>
    private const int FetchedPayloadsMax = 10_000;

    /// <summary>How long a member can take for an answer. It may have to store a snapshot first.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan s_progressEvery = TimeSpan.FromSeconds(5);

    private readonly Snapshot _own = group.LacksSnapshot ? Lost(group) : group.LatestSnapshot!;
    private long _told = time.GetTimestamp();
    private bool _isReplaced;

    /// <summary>Whether the node's own snapshot is still in use, and a log entry after it is damaged.</summary>
    public bool PrecedesDamagedEntry => !_isReplaced && group.HasUnknown && _own.Metadata.Index <= group.LastIndex;

    /// <summary>The lowest index that a replacement may have; zero if it only needs to be as new as this node's own snapshot.</summary>
    public LogIndex IndexMin { get; set; }

    /// <summary>Whether the group has restarted because another member's snapshot fits only in the place of its own.</summary>
    public bool IsOutdated => log.Snapshots.Outdated.Contains(group.Id);

    /// <summary>Whether parts of an outdated snapshot were deleted, in this start or an earlier one, so that it must be replaced.</summary>
    public bool IsShed { get; set; }

    /// <summary>Reads the snapshot with all its parts, and returns whether the group can run with it.</summary>
    public bool IsUsable(CancellationToken cancellationToken)
    {
        if (group.LacksSnapshot)
        {
            Log.Damaged(logger, $"the snapshot of group {group.Id} is missing");
            return false;
        }

        try
        {
            using var reader = log.Snapshots.Open(group.Id, _own);
            reader.Verify(done =>
            {
                cancellationToken.ThrowIfCancellationRequested();
                Tell("verifying", done, reader.Reference.Bytes);
            });
            return true;
        }
        catch (Exception damage) when (damage is LogFormatException or IOException)
        {
            Log.Damaged(logger, damage.Message);
            return CanLoad();
        }
    }

    /// <summary>Corrects single flipped bits, and returns whether the group can run afterwards.</summary>
    public bool TryCorrect(CancellationToken cancellationToken)
    {
        try
        {
            if (group.LacksSnapshot || !log.Snapshots.CorrectBits(group.Id, _own))
            {
                return false;
            }
        }
        catch (Exception failure) when (failure is IOException or LogException)
        {
            Log.Damaged(logger, failure.Message);
            return false;
        }

        Log.BitCorrected(logger, group.Id.Value);
        return IsUsable(cancellationToken);
    }

    /// <inheritdoc cref="LastCopySalvage.TryRun"/>
    public bool TrySalvage() =>
        !group.LacksSnapshot
        && _own.Metadata.ConfState.VotersOutgoing.IsEmpty
        && FindOthers(new()).Count == 0
        && LastCopySalvage.TryRun(log, group, logger);

    /// <summary>The other members that the snapshot and the log name, the newest first.</summary>
    /// <param name="directory">Receives their addresses, as far as they can be read.</param>
    public List<NodeId> FindOthers(MemberDirectory directory)
    {
        if (group.LacksSnapshot)
        {
            // Use the members of group 1, because every member of the cluster is in that group.
            Invariant.Check(group.Id != GroupInfo.First);
            return new SuspectSnapshot(log, log.Group(GroupInfo.First), self, progress, logger, time).FindOthers(directory);
        }

        try
        {
            using var state = new StoredState(log.Snapshots.Open(group.Id, _own), logger);
            directory.Load(MemberDirectory.Cut(state, out _));
        }
        catch (Exception damage) when (damage is LogFormatException or IOException or InvalidDataException)
        {
            // Ignore an unreadable member list: the addresses can also be found through gossip.
        }

        var conf = _own.Metadata.ConfState;
        List<NodeId> members = [.. conf.Voters, .. conf.Learners];
        foreach (var named in LoggedMembers.Read(group))
        {
            directory.Set(named);
            members.Insert(0, named.Node);
        }

        return [.. members.Except([self])];
    }

    /// <summary>Fetches a member's snapshot that is at least as new as this node's, and installs it.</summary>
    /// <returns>Its index.</returns>
    /// <exception cref="InvalidDataException">The fetched snapshot cannot be used.</exception>
    public async Task<LogIndex> ReplaceAsync(RemoteNode member, CancellationToken cancellationToken)
    {
        using var limit = cancellationToken.WithTimeout(s_patience, time);
        using var answer = member.Consensus.Fetch(
            group.Id.Value,
            self.Value,
            _own.Metadata.Index.Value,
            _own.Metadata.Term.Value,
            limit.Token
        );
        var results = await answer.ConfigureAwait(false);
        var size = (long)results.Size;
        var data = results.Data;
        if (
            MessageCodec.Read(results.Message).Snapshot is not { Metadata: var metadata }
            || metadata.Index < _own.Metadata.Index
            || metadata.Index < IndexMin
        )
        {
            throw new InvalidDataException("its snapshot is too old");
        }

        RequireSameHistory(metadata.Index, new TermHistory([]).With(metadata.Index, metadata.Term));
        Require(CanPlace(metadata.Index, metadata.Term) ? null : "its snapshot ends at an entry whose term this node has lost");
        using var writer = log.Snapshots.Begin(group.Id, metadata);
        if (results.HasParts)
        {
            limit.CancelAfter(Timeout.InfiniteTimeSpan);
            using var download = new PartsDownload(results.Parts, size, log, group.Id, time)
            {
                Progress = at => Tell("fetching", at, size),
            };
            await download.BeginAsync(cancellationToken).ConfigureAwait(false);
            await MakeRoomAsync(download, writer, metadata, cancellationToken).ConfigureAwait(false);
            await download.RunAsync(writer, cancellationToken).ConfigureAwait(false);
        }

        using var intake = new SnapshotReceiver(writer, size);
        for (var at = intake.From; at < size; at += PieceBytes)
        {
            limit.CancelAfter(s_patience);
            using var piece = data.Read((ulong)at, PieceBytes, limit.Token);
            Require(intake.Take((await piece.ConfigureAwait(false)).Bytes.Span));
            Tell("fetching", at, size);
        }

        Require(intake.End(results.Crc, out var fetched));
        log.Snapshots.Received.Clear(group.Id);
        Check(fetched!);
        var promised = group.HardState;
        Use(fetched!);

        // A repair must not let the node vote twice: the term never falls, and the vote changes only with the term.
        Invariant.Check(
            group.HardState.Term > promised.Term || (group.HardState.Term == promised.Term && group.HardState.Vote == promised.Vote)
        );
        _isReplaced = true;
        return metadata.Index;
    }

    /// <summary>If a download does not fit beside an outdated snapshot, deletes the parts that only that one has.</summary>
    /// <remarks>
    /// The log ends at 30, and the other snapshot is at 90. So entry 90 was committed without this node, on a majority that has everything
    /// before it too, and this node could never be elected with its old state. It keeps its log and its vote.
    /// </remarks>
    private async Task MakeRoomAsync(PartsDownload download, SnapshotWriter writer, SnapshotMetadata other, CancellationToken stop)
    {
        log.Snapshots.DeletePartial();
        var lack = await download.MeasureLackAsync(writer, stop).ConfigureAwait(false);
        var isBehind = other.Index > group.StoredLast || group.ReadTerms().Contradicts(other.Index, other.Term);
        if (lack > 0 && IsOutdated && isBehind && download.MeasureObsolete(_own.Metadata) >= lack)
        {
            // Another history must be refused before anything is deleted. The members, with their terms, are at the start of the data.
            var directory = new MemberDirectory();
            directory.Load(MemberDirectory.Cut(await download.ReadHeadAsync(stop).ConfigureAwait(false), out _));
            RequireSameHistory(other.Index, directory.Terms);
            IsShed = true;
            download.Shed(_own.Metadata);
            lack = await download.MeasureLackAsync(writer, stop).ConfigureAwait(false);
        }

        // The deleted parts may have shared their segments with parts that stay.
        for (var before = long.MaxValue; lack > 0 && lack < before; )
        {
            before = lack;
            log.Snapshots.Parts.Reclaim(new(log.Room.Plan.SegmentBytes, log.Room.TransferRoomBytes) { WasShort = true });
            lack = await download.MeasureLackAsync(writer, stop).ConfigureAwait(false);
        }

        if (lack > 0)
        {
            throw PartsCatchUp.Refusal(lack);
        }
    }

    /// <summary>Returns a stand-in for a missing snapshot, with the index and the term of the entry before the log.</summary>
    private static Snapshot Lost(GroupLog group)
    {
        _ = group.Term(group.FirstIndex.Previous, out var term);
        return new Snapshot(new SnapshotMetadata(group.FirstIndex.Previous, term, ConfState.Empty), default);
    }

    private static void Require(string? trouble)
    {
        if (trouble is not null)
        {
            throw new InvalidDataException(trouble);
        }
    }

    /// <summary>Whether the damage is only in some messages and values, without which all commands can be applied.</summary>
    private bool CanLoad()
    {
        try
        {
            using var state = new StoredState(log.Snapshots.Open(group.Id, _own), logger);
            using var loaded = new GroupState(PayloadFiles.Beside(log, cacheBytes: 0, logger));
            _ = MemberDirectory.Cut(state, out var rest);

            // A machine cannot run without its idempotency records. If no member can replace them, the group's queues still should.
            if (FindOthers(new()).Count > 0)
            {
                StoredMachine.Cut(rest, out _)?.Records.Verify(rest);
            }

            loaded.Load(rest)();
            loaded.Queues.Current.Repair.SearchAll();
            return loaded.Queues.Current.Repair is { LacksBlock: false, Count: < FetchedPayloadsMax };
        }
        catch (Exception damage) when (damage is LogFormatException or IOException or InvalidDataException)
        {
            return false;
        }
    }

    /// <summary>
    /// Test-loads a fetched snapshot as the next start will. A valid checksum is not enough: the sender computed it over whatever bytes it
    /// had.
    /// </summary>
    private void Check(Snapshot fetched)
    {
        try
        {
            using var state = new StoredState(log.Snapshots.Open(group.Id, fetched), logger);
            using var loaded = new GroupState(PayloadFiles.Beside(log, cacheBytes: 0, logger));
            var directory = new MemberDirectory();
            directory.Load(MemberDirectory.Cut(state, out var rest));
            RequireSameHistory(fetched.Metadata.Index, directory.Terms);

            // The first snapshot of a group other than group 1 has only its members, and no state to check.
            if (rest.Length > 0 || fetched.Metadata.Index.Value != GroupEpoch.Start(GroupEpoch.Of(fetched.Metadata.Index)))
            {
                loaded.Check(rest);
            }
        }
        catch (InvalidDataException) when (fetched.Metadata.Index > _own.Metadata.Index)
        {
            log.Snapshots.Drop(group.Id, fetched);
            throw;
        }
    }

    /// <summary>Refuses a fetched snapshot that contradicts what this node has committed.</summary>
    /// <remarks>
    /// This node has committed entry 20 in term 3. The sender was elected with the help of an old copy of a data folder, and its snapshot
    /// at 30 has term 4 at index 20. The sender might not know of that fork. Taking its snapshot would destroy an acknowledged write.
    /// </remarks>
    private void RequireSameHistory(LogIndex snapshot, TermHistory terms)
    {
        var index = new LogIndex(Math.Min(snapshot.Value, Math.Min(group.HardState.Commit.Value, group.LastIndex.Value)));
        if (index <= _own.Metadata.Index || group.Term(index, out var term) != LogRead.Ok)
        {
            (index, term, _) = _own.Metadata;
        }

        Require(terms.Contradicts(index, term) ? $"it lacks entry {index}, which this node has committed" : null);
    }

    /// <summary>
    /// Whether this node can tell if its log entries after a fetched snapshot belong to the same history as that snapshot.
    /// </summary>
    /// <remarks>
    /// The log has entries up to 30, and has committed 10. The snapshot ends at entry 20 of term 4. If the own entry 20 has term 4, entries
    /// 21 to 30 stay. If it has term 3, they go. If its term is lost, keeping them could mix two histories, and dropping them could lose
    /// acknowledged entries.
    /// </remarks>
    private bool CanPlace(LogIndex index, Term term)
    {
        var own = group.ReadTerms();
        return index >= group.StoredLast || index <= own.Commit || own.Includes(index, term) || own.Contradicts(index, term);
    }

    /// <summary>Does what a follower does with a leader's snapshot (section 7 of the Raft paper): entries that follow it stay.</summary>
    private void Use(Snapshot fetched)
    {
        var (index, term, _) = fetched.Metadata;
        Invariant.Check(index >= _own.Metadata.Index);
        if (group.HardState.Term < term)
        {
            group.SetHardState(group.HardState with { Term = term, Vote = NodeId.None });
            log.Commit();
        }

        if (index > group.StoredLast || group.ReadTerms().Contradicts(index, term))
        {
            group.Install(fetched);
            group.SetHardState(group.HardState with { Commit = index });
            log.Commit();
        }
        else if (index <= group.LastIndex)
        {
            group.Offer(fetched);
        }

        // In the remaining case, the snapshot ends after a damaged entry. The next start finds its file, and drops the log entries that the
        // snapshot covers.
        log.Snapshots.Prune(group);
    }

    private void Tell(string work, long done, long total)
    {
        progress($"{work} its state, {done >> 20} of {total >> 20} MiB");
        if (time.GetElapsedTime(_told) > s_progressEvery)
        {
            _told = time.GetTimestamp();
            Log.Progress(logger, work, done >> 20, total >> 20);
        }
    }
}
