using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Protocol.Queues;
using Wetware.Queue;

namespace Wetware.Host.Services.Queues.Replication;

/// <summary>Wakes readers that wait for the next message of a queue, as far as this replica knows. Safe for concurrent use.</summary>
internal sealed class OffsetWatch(RaftLoop loop, GroupId group, QueueStateMachine state)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<QueueId, LinkedList<Reader>> _readers = [];
    private volatile bool _isWaitedFor;
    private QueueMachine? _machine;

    /// <summary>Waits until a queue has had a message at an offset.</summary>
    /// <returns>Whether it has. False after the timeout.</returns>
    /// <exception cref="WetwareException">The node is stopping.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async Task<bool> WaitAsync(QueueId queue, ulong offset, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var place = new LinkedListNode<Reader>(new Reader(queue, offset));
        await loop.CallAsync(group, () => Enter(place)).ConfigureAwait(false);
        try
        {
            await place.Value.Woken.Task.WaitAsync(timeout, cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (TimeoutException)
        {
            return false;
        }
        finally
        {
            lock (_gate)
            {
                place.List?.Remove(place);
                Forget(queue);
            }
        }
    }

    /// <summary>Wakes readers after a command. Must be called on the machine's thread.</summary>
    public void Observe(QueueMachine machine)
    {
        var isReplaced = _machine != machine;
        _machine = machine;
        if (!_isWaitedFor)
        {
            return;
        }

        lock (_gate)
        {
            // If the state was replaced, any queue can have changed.
            foreach (var queue in isReplaced ? [.. _readers.Keys] : machine.Changed)
            {
                Wake(queue, machine);
            }
        }
    }

    private void Wake(QueueId queue, QueueMachine machine)
    {
        if (!_readers.TryGetValue(queue, out var line))
        {
            return;
        }

        for (var place = line.First; place is not null; )
        {
            var next = place.Next;
            if (IsWoken(place.Value, machine))
            {
                line.Remove(place);
            }

            place = next;
        }

        Forget(queue);
    }

    private void Forget(QueueId queue)
    {
        if (_readers.TryGetValue(queue, out var line) && line.Count == 0)
        {
            _readers.Remove(queue);
        }

        _isWaitedFor = _readers.Count > 0;
    }

    /// <summary>Adds a reader, unless its message is there. Runs on the machine's thread, so that no message is missed.</summary>
    private bool Enter(LinkedListNode<Reader> place)
    {
        if (IsWoken(place.Value, state.Current))
        {
            return true;
        }

        lock (_gate)
        {
            if (!_readers.TryGetValue(place.Value.Queue, out var line))
            {
                _readers.Add(place.Value.Queue, line = []);
            }

            line.AddLast(place);
            _isWaitedFor = true;
        }

        return false;
    }

    /// <summary>The readers of a deleted queue learn it from their next query.</summary>
    private static bool IsWoken(Reader reader, QueueMachine machine)
    {
        var isWoken = machine.Stats(reader.Queue) is not { } stats || stats.Accepted > reader.Offset;
        return isWoken && reader.Woken.TrySetResult();
    }

    private sealed class Reader(QueueId queue, ulong offset)
    {
        public QueueId Queue { get; } = queue;

        public ulong Offset { get; } = offset;

        public TaskCompletionSource Woken { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
