using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Platform.Loops;
using Wetware.Protocol.Queues;
using Wetware.Queue;

namespace Wetware.Host.Services.Queues.Local;

/// <summary>The consumers that wait at this replica for a message. Each new message wakes the one that has waited longest.</summary>
/// <remarks>
/// The woken consumer may be frozen, or may have just become busy. So if the message is still ready after a moment, two more consumers are
/// woken, then four, and so on.
/// </remarks>
internal sealed class WaitingConsumers(RaftLoop loop, GroupId group, ReplicatedQueues state, TimeProvider time)
{
    /// <summary>How long a woken consumer has for its lease: several commits. If it is slower, another consumer leases in vain.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromMilliseconds(50);

    private readonly WaiterTable<QueueId> _waiters = new(time);

    /// <summary>
    /// The queues that have both ready messages and waiters: since when, and how many waiters to wake next. Owned by the Raft loop.
    /// Invariant: a check is scheduled while there are any.
    /// </summary>
    private readonly Dictionary<QueueId, (long Since, ulong Next)> _unclaimed = [];

    private bool _isScheduled;

    /// <summary>Waits until a message can be leased, or the queue is deleted or moved to another group. Any thread can call it.</summary>
    public Task<bool> WaitAsync(QueueId queue, TimeSpan timeout, CancellationToken cancellationToken) =>
        _waiters.WaitAsync(loop.CallAsync(group, () => IsReady(queue) ? null : Add(queue)), timeout, cancellationToken);

    /// <summary>Wakes consumers after a command or a snapshot. Must be called on the Raft loop.</summary>
    public void Observe(QueueMachine machine, bool isReplaced)
    {
        if (isReplaced)
        {
            _waiters.WakeAll();
        }

        for (var i = 0; _waiters.HasWaiters && i < machine.Changed.Count; i++)
        {
            // A deleted queue has no count, so all its consumers wake. They learn the reason from their next command.
            var queue = machine.Changed[i];
            var ready = machine.CountLeasable(queue);
            _waiters.Wake(queue, ready);
            if (ready > 0 && _waiters.IsAwaited(queue))
            {
                _unclaimed.TryAdd(queue, (time.GetTimestamp(), 2));
                Schedule();
            }
            else
            {
                _unclaimed.Remove(queue);
            }
        }
    }

    private bool IsReady(QueueId queue) => state.Current.CountLeasable(queue) > 0 || state.Current.HasLeft(queue);

    private LinkedListNode<WaiterTable<QueueId>.Waiter>? Add(QueueId queue)
    {
        _unclaimed.Remove(queue);
        return _waiters.Add(queue);
    }

    private void Schedule()
    {
        if (!_isScheduled)
        {
            _isScheduled = true;
            _ = CheckAsync();
        }
    }

    private async Task CheckAsync()
    {
        try
        {
            do
            {
                await Task.Delay(s_patience, time).ConfigureAwait(false);
            } while (await loop.CallAsync(group, WakeMore).ConfigureAwait(false));
        }
        catch (WetwareException)
        {
            // The Raft loop has ended, and the polls end with the node.
        }
    }

    /// <returns>Whether another check is needed.</returns>
    private bool WakeMore()
    {
        foreach (var (queue, (since, next)) in _unclaimed.ToArray())
        {
            if (!_waiters.IsAwaited(queue))
            {
                _unclaimed.Remove(queue);
            }
            else if (time.GetElapsedTime(since) >= s_patience)
            {
                _waiters.WakeMore(queue, next);
                _unclaimed[queue] = (since, 2 * next);
            }
        }

        _isScheduled = _unclaimed.Count > 0;
        return _isScheduled;
    }
}
