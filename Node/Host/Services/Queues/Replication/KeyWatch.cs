using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Queue;

namespace Wetware.Host.Services.Queues.Replication;

/// <summary>Wakes watchers of keys when there are changes on this replica. Safe for concurrent use.</summary>
internal sealed class KeyWatch(RaftLoop loop, GroupId group, QueueStateMachine state)
{
    private readonly Lock _gate = new();
    private readonly LinkedList<Watcher> _watchers = [];
    private volatile bool _isWatched;
    private ulong _seen;

    /// <summary>Returns once there are changes, or after the timeout.</summary>
    /// <exception cref="WetwareException">The node is stopping.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async Task WaitAsync(ReadOnlyMemory<byte> prefix, ulong from, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var place = new LinkedListNode<Watcher>(new Watcher(prefix) { Next = from });
        await loop.CallAsync(group, () => Enter(place)).ConfigureAwait(false);
        try
        {
            await place.Value.Answer.Task.WaitAsync(timeout, cancellationToken).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            // The caller gets an empty answer, which says where to continue.
        }
        finally
        {
            lock (_gate)
            {
                place.List?.Remove(place);
                _isWatched = _watchers.Count > 0;
            }
        }
    }

    /// <summary>Answers watchers after a command. Must be called on the machine's thread.</summary>
    public void Observe(QueueMachine machine)
    {
        // After a snapshot, the revision is another one too.
        var isChanged = _seen != machine.Revision;
        _seen = machine.Revision;
        if (!isChanged || !_isWatched)
        {
            return;
        }

        lock (_gate)
        {
            for (var place = _watchers.First; place is not null; )
            {
                var next = place.Next;
                if (IsAnswered(place.Value))
                {
                    _watchers.Remove(place);
                }

                place = next;
            }
        }
    }

    /// <summary>Adds a watcher, unless there is an answer already. Runs on the machine's thread, so that no change is missed.</summary>
    private bool Enter(LinkedListNode<Watcher> place)
    {
        if (IsAnswered(place.Value))
        {
            return true;
        }

        lock (_gate)
        {
            _watchers.AddLast(place);
            _isWatched = true;
        }

        return false;
    }

    private bool IsAnswered(Watcher watcher)
    {
        if (!state.Current.HasChanges(watcher.Prefix.Span, watcher.Next))
        {
            watcher.Next = Math.Max(watcher.Next, state.Current.Revision + 1);
            return false;
        }

        watcher.Answer.TrySetResult();
        return true;
    }

    private sealed class Watcher(ReadOnlyMemory<byte> prefix)
    {
        public ReadOnlyMemory<byte> Prefix { get; } = prefix;

        /// <summary>The first revision that was not compared with the prefix.</summary>
        public ulong Next { get; set; }

        public TaskCompletionSource Answer { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
