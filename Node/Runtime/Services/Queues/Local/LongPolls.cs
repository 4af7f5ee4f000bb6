using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Platform.Loops;
using Wetware.Protocol.Queues;
using Wetware.Queue;

namespace Wetware.Host.Services.Queues.Local;

/// <summary>
/// The requests that wait for this replica to get a message or a change of keys. Waiting writes nothing to the log. Each wait returns false
/// after its timeout, and throws <see cref="WetwareException"/> if the node is stopping. Safe for concurrent use.
/// </summary>
internal sealed class LongPolls(RaftLoop loop, GroupId group, ReplicatedQueues state, TimeProvider time)
{
    private readonly WaiterTable<QueueId> _readers = new(time);
    private readonly WaiterTable<GroupId> _crawlers = new(time);
    private QueueMachine? _machine;

    public KeyWatchers Keys { get; } = new(loop, group, state, time);

    public WaitingConsumers Consumers { get; } = new(loop, group, state, time);

    /// <summary>
    /// Waits until a lane (a separately scheduled part of a queue, such as one host's URLs in a crawl) is due and has no leased message, or
    /// until the queue is deleted or moved.
    /// </summary>
    public Task<bool> AwaitIdleLaneAsync(QueueId queue, TimeSpan timeout, CancellationToken cancellationToken)
    {
        return _crawlers.WaitAsync(loop.CallAsync(group, () => _crawlers.Add(group, IsDue)), timeout, cancellationToken);

        bool IsDue() => state.Current.HasIdleLane(queue);
    }

    /// <summary>Waits until a message has been published at an offset, or the queue is deleted.</summary>
    public Task<bool> AwaitOffsetAsync(QueueId queue, ulong offset, TimeSpan timeout, CancellationToken cancellationToken)
    {
        return _readers.WaitAsync(loop.CallAsync(group, () => _readers.Add(queue, HasArrived)), timeout, cancellationToken);

        bool HasArrived() => state.Current.Stats(queue) is not { } stats || stats.Accepted > offset;
    }

    /// <summary>Wakes requests after a command or a snapshot. Must be called on the Raft loop.</summary>
    public void Observe(QueueMachine machine)
    {
        if (_machine != machine)
        {
            // The state was replaced, so any queue can have changed.
            _readers.WakeAll();
        }

        Consumers.Observe(machine, isReplaced: _machine != machine);
        for (var i = 0; _readers.HasWaiters && i < machine.Changed.Count; i++)
        {
            _readers.Wake(machine.Changed[i]);
        }

        Keys.Observe(machine, isReplaced: _machine != machine);
        if (_crawlers.HasWaiters)
        {
            _crawlers.Wake(group);
        }

        _machine = machine;
    }
}
