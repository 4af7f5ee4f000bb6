using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Protocol.Queues;
using Wetware.Queue;

namespace Wetware.Host.Services.Queues.Replication;

/// <summary>
/// Wakes consumers that wait for a message. Waiting writes nothing to the log. Each new message wakes one consumer, the one that has waited
/// longest. Safe for concurrent use.
/// </summary>
internal sealed class ReadyWatch(RaftLoop loop, GroupId group, QueueStateMachine state)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<QueueId, Line> _lines = [];
    private volatile bool _isWaitedFor;
    private QueueMachine? _machine;

    /// <summary>Waits until this replica has a message of a queue that can be leased.</summary>
    /// <returns>Whether there is one. False after the timeout.</returns>
    /// <exception cref="WetwareException">The node is stopping.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async Task<bool> WaitAsync(QueueId queue, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var place = new LinkedListNode<TaskCompletionSource>(new(TaskCreationOptions.RunContinuationsAsynchronously));
        if (await loop.CallAsync(group, () => Enter(queue, place)).ConfigureAwait(false))
        {
            return true;
        }

        try
        {
            await place.Value.Task.WaitAsync(timeout, cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (TimeoutException)
        {
            return false;
        }
        finally
        {
            Leave(queue, place);
        }
    }

    /// <summary>Wakes consumers after a command. Must be called on the machine's thread.</summary>
    public void Observe(QueueMachine machine)
    {
        if (_machine != machine)
        {
            // The state was replaced, so any queue can have changed.
            _machine = machine;
            WakeAll();
        }
        else if (_isWaitedFor)
        {
            foreach (var queue in machine.Changed)
            {
                // The consumers of a deleted queue learn it from their next command.
                Wake(queue, machine.Stats(queue)?.Ready ?? ulong.MaxValue);
            }
        }
    }

    /// <summary>Takes a place in the line of a queue. Runs on the machine's thread, so that no message is missed.</summary>
    /// <returns>Whether there is a message already, or the queue has left.</returns>
    private bool Enter(QueueId queue, LinkedListNode<TaskCompletionSource> place)
    {
        if (state.Current.Stats(queue)?.Ready > 0 || state.Current.HasLeft(queue))
        {
            return true;
        }

        lock (_gate)
        {
            if (!_lines.TryGetValue(queue, out var line))
            {
                _lines.Add(queue, line = new Line());
            }

            line.Waiting.AddLast(place);
            line.Ready = 0;
            _isWaitedFor = true;
        }

        return false;
    }

    private void Leave(QueueId queue, LinkedListNode<TaskCompletionSource> place)
    {
        lock (_gate)
        {
            if (place.List is null)
            {
                return;
            }

            place.List.Remove(place);
            if (_lines[queue].Waiting.Count == 0)
            {
                _lines.Remove(queue);
                _isWaitedFor = _lines.Count > 0;
            }
        }
    }

    /// <summary>Wakes as many consumers as there are new messages.</summary>
    private void Wake(QueueId queue, ulong ready)
    {
        lock (_gate)
        {
            if (!_lines.TryGetValue(queue, out var line))
            {
                return;
            }

            for (var added = ready > line.Ready ? ready - line.Ready : 0; added > 0 && line.Waiting.First is { } first; added--)
            {
                line.Waiting.RemoveFirst();
                first.Value.TrySetResult();
            }

            line.Ready = ready;
            if (line.Waiting.Count == 0)
            {
                _lines.Remove(queue);
                _isWaitedFor = _lines.Count > 0;
            }
        }
    }

    private void WakeAll()
    {
        lock (_gate)
        {
            foreach (var queue in _lines.Keys.ToArray())
            {
                Wake(queue, ulong.MaxValue);
            }
        }
    }

    /// <summary>The consumers that wait for a queue, and the number of its ready messages after the last command.</summary>
    private sealed class Line
    {
        public LinkedList<TaskCompletionSource> Waiting { get; } = [];

        public ulong Ready { get; set; }
    }
}
