using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Control.State;
using Wetware.Host.Platform.Loops;
using Wetware.Host.Platform.Net;
using Wetware.Host.Replication;
using Wetware.Host.Services.Queues;
using Wetware.Host.Services.Queues.Local;
using Wetware.Host.Services.Queues.Relay;
using Wetware.Protocol.Health;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;
using Wetware.Queue;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Files;

namespace Wetware.Host.Control.Repair;

/// <summary>Repairs damaged files while the node runs. It runs no task while there is no damage. Safe for concurrent use.</summary>
/// <remarks>
/// Each round has three steps. First, the intact (sound) payloads are copied out of the damaged files, and the damaged ones are fetched
/// from other members. Second, each affected group stores a new snapshot, which needs neither those files nor its damaged log entries.
/// Third, if nothing needs a damaged file any more, the mark that makes the next start verify all snapshots is removed.
/// Invariants:
/// 1. A damaged log entry is dropped only when a snapshot includes it, so the log never starts after its snapshot.
/// 2. A payload is given up only if every other member has answered that it has no sound copy.
/// </remarks>
internal sealed class DamageRepair : IAsyncDisposable
{
    /// <summary>The maximum number of damaged payloads that one call on the Raft loop lists, so that the call stays short.</summary>
    private const int PageCount = 256;

    /// <summary>
    /// The maximum number of damaged payloads that one round logs. <c>NamedMax</c> limits those that the health condition names.
    /// </summary>
    private const int LoggedMax = 20;
    private const int NamedMax = 3;

    /// <summary>The value in <see cref="_outdated"/> for a group that has repaired payloads, but no damaged log entry.</summary>
    private static readonly LogIndex s_noEntry = LogIndex.Zero;

    private readonly RaftLoop _loop;
    private readonly WriteAheadLog _log;
    private readonly Backups _backups;
    private readonly GroupStates _states;
    private readonly GroupRouter _router;
    private readonly ILogger _logger;
    private readonly PayloadFetcher _fetcher;
    private readonly EntryFetcher _entries;
    private readonly BackgroundJob _job;

    /// <summary>
    /// Limits the log lines about repairs, because a query that scans a lost segment repairs thousands of payloads, one at a time. The
    /// metric still counts all of them.
    /// </summary>
    private readonly LogThrottle _repairLines;
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The groups that need a new snapshot, with their last damaged entry if they have one.</summary>
    private readonly ConcurrentDictionary<GroupId, LogIndex> _outdated = new();
    private HashSet<string> _loggedFiles = [];
    private HashSet<string> _loggedPayloads = [];
    private volatile HealthCondition? _condition;

    public DamageRepair(ILocalMember consensus, GroupStates states, GroupRouter router, PayloadFetcher fetcher, ILogger logger)
    {
        _loop = consensus.Loop;
        _log = consensus.StoredLog;
        _backups = consensus.Backups;
        _states = states;
        _router = router;
        _fetcher = fetcher;
        _logger = logger;
        _repairLines = new(LoggedMax, secondsEach: 1, _loop.Time);
        _entries = new(_loop, _log, router, logger);
        _job = new BackgroundJob("the repair of damaged files", TimeSpan.FromSeconds(3), RunRoundAsync, _loop.Jobs);
        Parts.Damaged = _ => _job.Wake();
        states.Damaged += _job.Wake;
        fetcher.RepairedForQuery += RepairedForQuery;
        if (Parts.DamagedFiles.Count > 0 || states.HasFoundDamage)
        {
            _job.Wake();
        }
    }

    /// <summary>How a round has ended.</summary>
    private enum Round
    {
        /// <summary>Nothing is left to do until more damage is reported.</summary>
        Done,

        /// <summary>Damage is left, and another round follows after a pause.</summary>
        Unfinished,

        /// <summary>Only a restart of the node can rebuild the damaged data. <see cref="Ended"/> asks for one.</summary>
        Restarting,
    }

    /// <summary>What happens to a damaged payload of which no member has a sound copy.</summary>
    private enum LastResort
    {
        /// <summary>The node restarts, because replaying its own snapshot and log writes the damaged file again.</summary>
        Rebuild,

        /// <summary>The payload is marked as lost. Reading it fails, and all other data stays available.</summary>
        GiveUp,
    }

    /// <summary>Which damage is not repaired, and what to do; null if there is none.</summary>
    public HealthCondition? Condition => _entries.Condition ?? _condition;

    /// <summary>Fails with <see cref="RestartException"/> if a restart can rebuild the damaged data.</summary>
    public Task Ended => _ended.Task;

    /// <summary>Whether the next start must verify all snapshots, even if this class repairs all the damage that it knows.</summary>
    public bool StaysSuspect { get; init; }

    /// <inheritdoc cref="StateRepair.HasRun"/>
    public bool FollowsStateRepair { get; init; }

    private PartStore Parts => _log.Snapshots.Parts;

    /// <summary>Called when the stored copy of an entry is damaged.</summary>
    public void ReportEntry(GroupId group, LogIndex index)
    {
        Invariant.Check(index != s_noEntry);
        Metrics.Found.Add(1);
        Log.EntryDamaged(_logger, index.Value, group.Value);
        _outdated.AddOrUpdate(group, index, (_, known) => known < index ? index : known);
        _job.Wake();
    }

    /// <summary>Repairs until the node stops.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        try
        {
            if (await _entries.RunAsync(FollowsStateRepair, stop).ConfigureAwait(false))
            {
                _ended.TrySetException(new RestartException("a start completes the repair of damaged log entries", null));
            }
        }
        catch (Exception failure) when (failure is WetwareException or OperationCanceledException)
        {
            // The Raft loop has ended, and reports the reason itself.
        }

        await Task.Delay(Timeout.InfiniteTimeSpan, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await DisposeAsync().ConfigureAwait(false);
    }

    public ValueTask DisposeAsync() => _job.DisposeAsync();

    private static string Advise(List<DamagedPayload> left)
    {
        var names = string.Join(", ", left.Take(NamedMax).Select(static damaged => damaged.Name));
        var more = left.Count > NamedMax ? $" and {left.Count - NamedMax} more" : "";
        return $"damaged, and no member has provided a sound copy: {names}{more} ({Advise(left[0])})";
    }

    private static string Advise(DamagedPayload damaged) =>
        damaged.IsNeededByCommands ? "remove its crawl, or see 'ww recover'"
        : damaged.Key.IsEmpty ? "'ww queue drop' removes a message"
        : "set or delete the key";

    private HealthCondition Damaged(string message) => new(ConditionKind.StateDamaged, default, message) { Replica = _router.Peers.Self };

    private void RepairedForQuery(ReplicaQueues replica, DamagedPayload damaged)
    {
        Repaired(replica, [damaged]);
        _job.Wake();
    }

    /// <returns>Whether another round is needed.</returns>
    private async Task<bool> RunRoundAsync(CancellationToken stop) => await RoundAsync(stop).ConfigureAwait(false) == Round.Unfinished;

    private async Task<Round> RoundAsync(CancellationToken stop)
    {
        var files = Parts.DamagedFiles;
        Tell(files);
        var rebuilt = files.FirstOrDefault(static file => file is { CanBeRebuilt: true, Groups.Count: 0 });
        if (_loop.Ended.IsCompleted)
        {
            return rebuilt is null ? Round.Done : Restart(rebuilt);
        }

        var left = new List<DamagedPayload>();
        var lastResort = rebuilt is null ? LastResort.GiveUp : LastResort.Rebuild;

        // The groups whose states still refer to a damaged file. A new snapshot of such a group would refer to it too.
        var held = new HashSet<GroupId>();
        foreach (var group in _states.WithDamagedRecords)
        {
            // A start computes a machine's newest records again from the log, and gets the others with another member's snapshot.
            var stored = files.FirstOrDefault(file => file.Groups.Contains(group.Id));
            if ((rebuilt ?? (group.Topology.Voters.Length > 1 ? stored : null)) is { } repairable)
            {
                return Restart(repairable);
            }

            if (stored is not null)
            {
                held.Add(group.Id);
            }
        }

        foreach (var replica in _router.ListQueues())
        {
            var before = left.Count;
            await RepairAsync(replica, left, lastResort, stop).ConfigureAwait(false);
            var (usesFile, lacksIndex) = await replica
                .CallAsync(static state => (state.Repair.UsesDamagedFile, state.Repair.IsIndexDamaged))
                .ConfigureAwait(false);
            if (rebuilt is not null && (lacksIndex || left.Count > before))
            {
                return Restart(rebuilt);
            }

            if (usesFile)
            {
                held.Add(replica.Group.Id);
            }
        }

        Tell(left);
        _condition = left.Count > 0 ? Damaged(Advise(left)) : _condition;
        await RenewSnapshotsAsync(files, held, stop).ConfigureAwait(false);
        return Conclude(files, left, isHeld: held.Count > 0);
    }

    /// <param name="replica">The replica.</param>
    /// <param name="left">Receives the payloads that stay damaged.</param>
    /// <param name="lastResort">What happens to a payload that no member has.</param>
    /// <param name="stop">Cancels the repair.</param>
    private async Task RepairAsync(ReplicaQueues replica, List<DamagedPayload> left, LastResort lastResort, CancellationToken stop)
    {
        while (await replica.CallAsync(static state => state.Repair.Search()).ConfigureAwait(false))
        {
            stop.ThrowIfCancellationRequested();
        }

        var repaired = new List<DamagedPayload>();
        var hopeless = new List<DamagedPayload>();
        var before = left.Count;
        while (await replica.CallAsync(state => state.Repair.List(left.Count - before, PageCount)).ConfigureAwait(false) is [_, ..] page)
        {
            foreach (var damaged in page)
            {
                stop.ThrowIfCancellationRequested();
                var result = await _fetcher.RepairAsync(replica, damaged, stop).ConfigureAwait(false);
                (result == PayloadFetcher.Result.Repaired ? repaired : left).Add(damaged);

                // A payload is marked as lost only if every other member has answered that it has no copy. If node 2 has no copy
                // and node 3 does not answer, node 3 may have one, and the next round asks again.
                if (result == PayloadFetcher.Result.NoCopy && lastResort == LastResort.GiveUp)
                {
                    hopeless.Add(damaged);
                }
            }
        }

        foreach (var damaged in hopeless)
        {
            if (damaged.IsInDamagedFile)
            {
                await replica.CallAsync(state => state.Repair.TryMarkLost(damaged)).ConfigureAwait(false);
            }
            else
            {
                await ClearOutboxAsync(replica, damaged, stop).ConfigureAwait(false);
            }
        }

        if (repaired.Count > 0)
        {
            Repaired(replica, repaired);
        }
    }

    /// <summary>
    /// Discards a lost message if it is in an outbox, the internal queue of messages on their way to another group. It would block the
    /// messages behind it for ever, and no client can remove it there.
    /// </summary>
    private static async Task ClearOutboxAsync(ReplicaQueues replica, DamagedPayload lost, CancellationToken stop)
    {
        var queue = new QueueId((uint)Math.Max(0, lost.Queue)) { Group = replica.Group.Id };
        if (await replica.CallAsync(state => Outbox.From(queue, state.NameOf(queue))).ConfigureAwait(false) is not null)
        {
            await replica
                .Replica.ProposeAsync(GroupCalls.Encode(QueueCommand.Discard(queue, lost.Offset)), default, stop)
                .ConfigureAwait(false);
        }
    }

    private void Repaired(ReplicaQueues replica, List<DamagedPayload> repaired)
    {
        Metrics.Repaired.Add(repaired.Count);
        var omitted = 0;
        if (repaired.Count > 1 || _repairLines.TryTake(out omitted))
        {
            var more = repaired.Count - 1 + omitted;
            Log.PayloadsRepaired(_logger, more == 0 ? repaired[0].Name : $"{repaired[0].Name} and {more} more");
        }

        _outdated.TryAdd(replica.Group.Id, s_noEntry);
    }

    /// <summary>Takes a new snapshot of each group whose snapshot or log is damaged, unless its state still needs a damaged file.</summary>
    private async Task RenewSnapshotsAsync(IReadOnlyList<DamagedFile> files, HashSet<GroupId> held, CancellationToken stop)
    {
        var groups = files.SelectMany(static file => file.Groups).Concat(_outdated.Keys).Except(held);
        foreach (var group in groups.ToArray())
        {
            _outdated.TryRemove(group, out var entry);
            try
            {
                if (_router.FindQueues(group) is { } replica)
                {
                    await RenewSnapshotAsync(replica, entry, stop).ConfigureAwait(false);
                }
            }
            catch (Exception failure) when (failure is WetwareException or IOException or LogException)
            {
                // The node's health condition reports the damage, and the next round tries again.
                _outdated.AddOrUpdate(group, entry, (_, known) => known < entry ? entry : known);
            }
        }
    }

    private async Task RenewSnapshotAsync(ReplicaQueues replica, LogIndex damagedEntry, CancellationToken stop)
    {
        // A snapshot is named by its index. If the damaged snapshot is at index 50 and the group is idle at 50, no new one would be
        // written. So a command without effect first moves the group to 51.
        var id = replica.Group.Id;
        var tick = GroupCalls.Encode(QueueCommand.Tick);
        _ = GroupCalls.ReplyOf(id, await replica.Replica.ProposeAsync(tick, default, stop).ConfigureAwait(false));
        _backups.Return(await _backups.OpenAsync(id).ConfigureAwait(false), id);
        if (damagedEntry != s_noEntry && await _loop.CallAsync(GroupInfo.First, Compact).ConfigureAwait(false))
        {
            Log.EntryReplaced(_logger, damagedEntry.Value, id.Value);
        }

        bool Compact()
        {
            var stored = _log.Group(id);
            if (
                damagedEntry >= stored.FirstIndex
                && damagedEntry <= stored.LatestSnapshot?.Metadata.Index
                && damagedEntry <= stored.LastIndex
            )
            {
                stored.Compact(damagedEntry);
                Invariant.Check(!stored.LacksSnapshot);
            }

            return damagedEntry < stored.FirstIndex;
        }
    }

    /// <summary>
    /// Updates the health condition, and, if nothing uses a damaged file any more, removes the mark that makes the next start verify all
    /// snapshots.
    /// </summary>
    private Round Conclude(IReadOnlyList<DamagedFile> before, List<DamagedPayload> left, bool isHeld)
    {
        var files = Parts.DamagedFiles;
        var needed = files.FirstOrDefault(static file => file.Groups.Count > 0);

        // A file that was reported during the round has not been searched yet, so the number of damaged files must be unchanged.
        var isClean = needed is null && !isHeld && files.Count == before.Count;
        if (isClean && files.Count > 0 && !StaysSuspect)
        {
            Parts.Trust();
            _loggedFiles.Clear();
            Log.FilesReplaced(_logger, string.Join(", ", files.Take(NamedMax).Select(static file => file.Name)));
        }

        _condition =
            left.Count > 0 ? Damaged(Advise(left))
            : needed is not null ? Damaged($"{needed.Reason}; a new snapshot replaces it when its group has a leader")
            : _outdated.Any(static group => group.Value != s_noEntry)
                ? Damaged("an entry of the log is damaged; a new snapshot replaces it when its group has a leader")
            : null;
        return isClean && left.Count == 0 && _outdated.IsEmpty ? Round.Done : Round.Unfinished;
    }

    private Round Restart(DamagedFile file)
    {
        _ended.TrySetException(new RestartException($"{file.Reason}, and a start repairs that", null));
        return Round.Restarting;
    }

    private void Tell(IReadOnlyList<DamagedFile> files)
    {
        // All parts in a missing segment have the same reason.
        foreach (var alike in files.Where(file => !_loggedFiles.Contains(file.Name)).CountBy(static file => file.Reason))
        {
            Metrics.Found.Add(alike.Value);
            Log.Damaged(_logger, alike.Key);
        }

        _loggedFiles = [.. files.Select(static file => file.Name)];
    }

    private void Tell(List<DamagedPayload> left)
    {
        foreach (var damaged in left.Where(damaged => !_loggedPayloads.Contains(damaged.Name)).Take(LoggedMax))
        {
            Log.PayloadLost(_logger, damaged.Name, Advise(damaged));
        }

        _loggedPayloads = [.. left.Select(static damaged => damaged.Name)];
    }
}
