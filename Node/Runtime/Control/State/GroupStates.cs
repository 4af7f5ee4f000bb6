using System.Buffers;
using System.Collections.Concurrent;
using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Alarms;
using Wetware.Host.Consensus.Proposals;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Host.Control.Placement;
using Wetware.Host.Platform.Budget;
using Wetware.Host.Platform.Loops;
using Wetware.Host.Services.Machines.Runner;
using Wetware.Host.Services.Queues.Local;
using Wetware.Host.Services.Queues.Relay;
using Wetware.Protocol.Health;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;
using Wetware.Queue;
using Wetware.Raft;

namespace Wetware.Host.Control.State;

/// <summary>
/// The replicated states of this node, one for each Raft group of which it has a replica. They share the memory for payloads. The first
/// group is group 1; all others are placement groups. An outbox is an internal queue of messages for another group.
/// </summary>
internal sealed class GroupStates : IReplicaHost, IDisposable
{
    /// <summary>
    /// Ticks without a request after which a group stops its heartbeats (quiesces): two seconds at the default tick. Waking takes no time.
    /// </summary>
    private const int QuiesceTicks = 40;

    /// <summary>
    /// After a recovery, the offsets of each outbox skip ahead by this amount, and the ids of new queues by <c>LostQueuesMax</c>. They
    /// exceed what the surviving replica can have missed, so no number is used twice.
    /// </summary>
    private const ulong LostMessagesMax = 1 << 28;
    private const int LostQueuesMax = 1 << 20;

    /// <summary>
    /// After a recovery, the revision of keys skips ahead by this amount, which exceeds the changes that the surviving replica can have
    /// missed.
    /// </summary>
    private const ulong LostRevisionsMax = 1 << 28;

    private readonly ConcurrentDictionary<GroupId, Replica> _placed = new();
    private readonly PayloadOptions _payloads;
    private readonly Heap? _heap;
    private readonly Func<RaftConfig, RaftConfig> _configure;
    private readonly Func<GroupSettings> _settings;
    private Action<RaftGroup, GroupState?>? _changed;
    private int _count = 1;

    public GroupStates(
        PayloadOptions payloads,
        Func<RaftConfig, RaftConfig> configure,
        Func<GroupSettings> settings,
        StateMemory? memory = null,
        Heap? heap = null
    )
    {
        _payloads = payloads with { Sharers = () => Volatile.Read(ref _count), Damaged = ReportDamage };
        Memory = memory ?? new(MemoryBudget.Process);
        _heap = heap;
        _configure = configure;
        _settings = settings;
        First = new GroupState(_payloads, Memory, _heap);
    }

    /// <summary>The machines of the application, which placement groups can have.</summary>
    public MachineCatalog? Catalog { get; init; }

    /// <summary>Accounts for the memory that the states of all groups use.</summary>
    public StateMemory Memory { get; }

    /// <summary>The state of the first group.</summary>
    public GroupState First { get; }

    /// <inheritdoc cref="PayloadOptions.Damaged"/>
    public event Action? Damaged;

    /// <summary>Whether the state of a group has found damage, even before <see cref="Damaged"/> had a subscriber.</summary>
    public bool HasFoundDamage { get; private set; }

    /// <summary>The states of all groups. Safe for concurrent use.</summary>
    public IEnumerable<GroupState> All => _placed.Values.Select(static one => one.State).Prepend(First);

    /// <summary>The groups whose machine cannot read all of its idempotency records. Safe for concurrent use.</summary>
    public IEnumerable<RaftGroup> WithDamagedRecords =>
        _placed
            .Values.Where(static one => one.State.Application.State is MachineRunner { HasDamagedRecords: true })
            .Select(static one => one.Group);

    /// <summary>
    /// Calls <c>changed</c> with each replica of a placement group and its state, and again with a null state when the replica is removed.
    /// Must be called on the Raft loop.
    /// </summary>
    public void Watch(Action<RaftGroup, GroupState?> changed)
    {
        Invariant.Check(_changed is null);
        _changed = changed;
        foreach (var (group, state) in _placed.Values)
        {
            changed(group, state);
        }
    }

    /// <summary>The warnings of the groups that are near a fixed limit. Safe for concurrent use.</summary>
    public IEnumerable<HealthCondition?> ReadLimits() =>
        from replica in _placed.Select(static one => (Id: one.Key, one.Value.State)).Prepend((Id: GroupInfo.First, State: First))
        select replica.State.NearLimit is { } near ? near with { Subject = new(replica.Id) } : null;

    /// <summary>The queues of all groups, with the oldest queues of each group first. Must be called on the Raft loop.</summary>
    public QueueSum[] ListQueues() =>
        [
            .. from replica in _placed.Select(static one => (Id: one.Key, one.Value.State)).Prepend((Id: GroupInfo.First, State: First))
            from queue in replica.State.Queues.Ask(QueueQuery.Queues).Queues
            let usage = replica.State.Queues.Current.UsageOf(queue.Id)
            where usage is not null
            orderby queue.Id.Value, replica.Id
            select new QueueSum(queue.Name, replica.Id, Outbox.StatsOf(queue) with { Dead = queue.DeadLetterCount }, usage.Value)
            {
                Paused = queue.IsPaused ? 1 : 0,
                Received = queue.Received,
            },
        ];

    public RaftConfig Configure(RaftConfig config) => _configure(config);

    public RaftGroup Open(Func<IReplicatedState, GroupSettings, RaftGroup> create)
    {
        _count++;
        var state = new GroupState(_payloads, Memory, _heap, Catalog);
        var group = create(state, _settings() with { QuiesceTicks = QuiesceTicks });
        Invariant.Check(_placed.TryAdd(group.Id, new(group, state)));
        _changed?.Invoke(group, state);
        return group;
    }

    public IReplicatedState Continue(RaftGroup group, IEnumerable<Entry> unapplied, bool awaitsSplit)
    {
        var state = _placed[group.Id].State;
        var reply = new ArrayBufferWriter<byte>();
        foreach (var entry in unapplied.Where(static entry => !entry.IsConfChange && entry.Data.Length >= EntryHeader.Bytes))
        {
            reply.ResetWrittenCount();
            state.Apply(entry.Index, EntryHeader.TimeOf(entry.Data.Span), entry.Data.Span[EntryHeader.Bytes..], reply);
        }

        // Another group may already have received outbox messages that this replica lacks. If their offsets were used again, that group
        // would skip the new messages as duplicates.
        foreach (var outbox in Outbox.Among(group.Id, state.Queues.Ask(QueueQuery.Queues).Queues))
        {
            state.Queues.Current.SkipOffsets(outbox.Id, LostMessagesMax);
        }

        state.Queues.Current.SkipQueueNumbers(awaitsSplit ? 0 : LostQueuesMax);
        state.Queues.Current.SkipRevisions(state.Queues.Current.Revision + LostRevisionsMax);
        state.Queues.Current.MarkRecovery();
        state.Queues.Current.FenceReaders();
        return state;
    }

    public void Close(RaftGroup group)
    {
        Invariant.Check(_placed.TryRemove(group.Id, out var replica));
        _count--;
        _changed?.Invoke(group, null);
        replica.State.Clear();
    }

    public void Dispose()
    {
        foreach (var state in All)
        {
            state.Dispose();
        }
    }

    private void ReportDamage()
    {
        HasFoundDamage = true;
        Damaged?.Invoke();
    }

    private sealed record Replica(RaftGroup Group, GroupState State);
}
