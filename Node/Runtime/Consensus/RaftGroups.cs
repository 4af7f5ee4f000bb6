using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Runtime.InteropServices;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Consensus.Alarms;
using Wetware.Host.Consensus.Proposals;
using Wetware.Host.Consensus.Reads;
using Wetware.Host.Consensus.Storage;
using Wetware.Host.Consensus.Transport;
using Wetware.Protocol;

namespace Wetware.Host.Consensus;

/// <summary>
/// The Raft groups of a node, and the logic of one turn (iteration) of the Raft loop. It has no thread and no clock and never waits, so
/// that the same code runs in <see cref="RaftLoop"/> and in virtual time.
/// </summary>
internal sealed class RaftGroups
{
    /// <summary>
    /// The number of ticks that a group still gets after it has gone to sleep (become quiescent: idle and without heartbeats). The group
    /// uses these ticks to shorten its log and free memory. Afterwards, the Raft loop skips the group until it wakes.
    /// </summary>
    private const int SleepTicksMax = 450;

    private readonly ConcurrentDictionary<GroupId, Slot> _groups = new();
    private readonly ChangeSignal _changed = new();

    // The groups that get ticks, and the groups that may have work. Invariant: a slot is in <c>_ticked</c> exactly if its IsTicked is set,
    // and in <c>_pumped</c> exactly if its IsPumped is set.
    private readonly List<Slot> _ticked = [];
    private readonly List<Slot> _pumped = [];
    private bool _isStarved;

    /// <summary>The groups in the order of their numbers. Safe for concurrent use.</summary>
    public ImmutableArray<RaftGroup> All { get; private set; } = [];

    /// <summary>Completes when a group is added or removed, or its status changes. Safe for concurrent use.</summary>
    public Task Changed => Task.WhenAny([_changed.Next, .. All.Select(static group => group.Changed)]);

    public void Add(RaftGroup group)
    {
        var slot = new Slot(group);
        Invariant.Check(_groups.TryAdd(group.Id, slot));
        All = All.Insert(All.Count(other => other.Id < group.Id), group);
        Touch(slot);
        _changed.Raise();
    }

    /// <summary>Removes a group that has no work in progress. Must be called while the Raft loop handles an event.</summary>
    public void Remove(RaftGroup group)
    {
        Invariant.Check(group.IsAtRest);
        Invariant.Check(_groups.TryRemove(group.Id, out var slot));
        _ = (_ticked.Remove(slot), _pumped.Remove(slot));
        All = All.Remove(group);
        group.Supersede(Absence(group.Id));
        group.Stop(Absence(group.Id));
        _changed.Raise();
    }

    /// <summary>Returns a group; null if this node has no replica of it. Safe for concurrent use.</summary>
    public RaftGroup? Find(GroupId group) => _groups.TryGetValue(group, out var slot) ? slot.Group : null;

    /// <summary>Handles the events, ticks if necessary, and does the work that the cores ask for.</summary>
    /// <param name="log">Where the groups' jobs go.</param>
    /// <param name="queues">Where their messages go.</param>
    /// <param name="arrived">
    /// The events in the order of their arrival. Handled events are removed from the list, even if one throws.
    /// </param>
    /// <param name="isTick">Whether a tick is due in this turn.</param>
    /// <param name="now">The time in milliseconds, on the clock of the deadlines.</param>
    /// <returns>Whether the turn ended before all work was done, so that another one must follow at once.</returns>
    public bool Turn(ILogWriter log, PeerQueues queues, List<RaftEvent> arrived, bool isTick, long now)
    {
        log.RequireReadable();
        HandleAll(log, queues, arrived, now);
        if (isTick)
        {
            log.Tick();
            Tick(now, log.Trouble);
            log.RequireReadable();
        }

        var effort = Limits.TurnEffortBytes;

        // Send new entries to the peers and the disk first, so that they work in parallel while earlier entries are applied.
        if (_pumped.Exists(static slot => slot.Group.HasAppendAndApply))
        {
            _ = Pump(log, queues, ref effort, now, holdsApply: true);
        }

        for (var hasMore = true; hasMore; )
        {
            hasMore = Pump(log, queues, ref effort, now, holdsApply: false);
        }

        _pumped.RemoveAll(static slot => !(slot.IsPumped = slot.Group is not { IsAsleep: true, IsAtRest: true }));

        foreach (ref readonly var notice in queues.TakeNotices())
        {
            Handle(notice, now);
        }

        return effort <= 0;
    }

    /// <summary>Tells the groups for how long the thread pool has run no work. Called before each turn with a tick.</summary>
    public void ReportStarvation(TimeSpan starved)
    {
        var counts = starved >= Limits.StarvationMin / 2;
        for (var i = 0; (counts || _isStarved) && i < All.Length; i++)
        {
            // Sleeping groups are scheduled too, because their leadership must also move away from a starved node.
            All[i].Starvation = counts ? starved : TimeSpan.Zero;
            Touch(_groups[All[i].Id]);
        }

        _isStarved = counts;
    }

    /// <summary>Fails the pending proposals and reads of all groups.</summary>
    public void Stop(string reason)
    {
        foreach (var group in All)
        {
            group.Stop(reason);
        }
    }

    private static string Absence(GroupId group) => $"this node has no replica of group {group}";

    private bool Pump(ILogWriter log, PeerQueues queues, ref long effort, long now, bool holdsApply)
    {
        foreach (var slot in _pumped)
        {
            slot.Group.Pump(ref effort, now, holdsApply);
        }

        // The messages are sent before the log is written, so that the peers and the disk work at the same time.
        queues.Flush();
        return log.Pump();
    }

    private void HandleAll(ILogWriter log, PeerQueues queues, List<RaftEvent> arrived, long now)
    {
        var begun = 0;
        try
        {
            foreach (ref readonly var happened in CollectionsMarshal.AsSpan(arrived))
            {
                begun++;
                if (happened.Kind == RaftEventKind.Flushed)
                {
                    log.Flushed();
                }
                else if (happened.Kind == RaftEventKind.Carried)
                {
                    queues.Carried(happened.Node, happened.HasFailed);
                }
                else
                {
                    Handle(happened, now);
                }

                log.RequireReadable();
            }
        }
        finally
        {
            arrived.RemoveRange(0, begun);
        }
    }

    private void Handle(in RaftEvent happened, long now)
    {
        if (_groups.TryGetValue(happened.Group, out var slot))
        {
            slot.SleepTicks = 0;
            Touch(slot);
            slot.Group.Handle(happened, now);
            return;
        }

        switch (happened.Subject)
        {
            case Proposal proposal:
                proposal.Complete(Outcome.Dropped(Absence(happened.Group)));
                proposal.Release();
                break;
            case PendingRead read:
                read.Fail(new WetwareException(FailureReason.Unavailable, Absence(happened.Group)));
                break;
            case Action call:
                call();
                break;
        }
    }

    private void Tick(long now, DiskFault trouble)
    {
        // After a disk fault, schedule the sleeping groups too, so that this node also transfers their leadership.
        for (var i = 0; trouble != DiskFault.None && i < All.Length; i++)
        {
            Touch(_groups[All[i].Id]);
        }

        foreach (var slot in _ticked)
        {
            slot.SleepTicks = slot.IsPumped ? 0 : slot.SleepTicks + 1;
            slot.Group.Tick(now);
            Touch(slot);
        }

        _ticked.RemoveAll(static slot => !(slot.IsTicked = slot.SleepTicks < SleepTicksMax || !slot.Group.IsAtRest));
    }

    private void Touch(Slot slot)
    {
        if (!slot.IsPumped)
        {
            slot.IsPumped = true;
            _pumped.Add(slot);
        }

        if (!slot.IsTicked)
        {
            slot.IsTicked = true;
            _ticked.Add(slot);
        }
    }

    private sealed class Slot(RaftGroup group)
    {
        public RaftGroup Group => group;

        public bool IsTicked { get; set; }

        public bool IsPumped { get; set; }

        public int SleepTicks { get; set; }
    }
}
