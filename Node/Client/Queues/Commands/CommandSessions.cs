using Wetware.Core.Threading;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// The command sessions of one sender, and their free places. The machine keeps <see cref="QueueLimits.SessionWindow"/> replies per
/// session, so many concurrent commands need several sessions. Safe for concurrent use.
/// </summary>
/// <param name="open">Opens a session, and returns its number.</param>
/// <param name="places">The places that are used in the window of each session. Each keeps a reply.</param>
internal sealed class CommandSessions(Func<Task<ulong>> open, int places)
{
    /// <summary>The number of concurrent commands, if all places are used. Further callers wait.</summary>
    private const int WindowMax = 1_024;

    private const int SessionsMax = WindowMax / QueueLimits.SessionWindow;

    private readonly Lock _gate = new();
    private readonly Queue<Place> _free = new();

    /// <summary>Invariant: none is completed, and there are some only while no place is free.</summary>
    private readonly LinkedList<TaskCompletionSource<Place>> _waiters = new();
    private bool _isOpening;
    private int _sessions;
    private volatile bool _isUsed;

    /// <summary>Whether a command has ended in a session. The first one has to wait for that, and later ones must not pass it.</summary>
    public bool IsOpen => _isUsed;

    /// <summary>Takes a number that no command in progress uses. Opens another session if there is none.</summary>
    public ValueTask<Place> TakeAsync(CancellationToken cancellationToken)
    {
        LinkedListNode<TaskCompletionSource<Place>> waiter;
        lock (_gate)
        {
            while (_free.TryDequeue(out var place))
            {
                if (!place.Session.IsForgotten)
                {
                    return new(place);
                }
            }

            waiter = _waiters.AddLast(new TaskCompletionSource<Place>(TaskCreationOptions.RunContinuationsAsynchronously));
            OpenIfNeeded();
        }

        return new(WaitAsync(waiter, cancellationToken));
    }

    /// <summary>Gives a place to the next command.</summary>
    public void Release(Place place)
    {
        lock (_gate)
        {
            _isUsed = true;
            if (!place.Session.IsForgotten)
            {
                Offer(place with { Number = place.Number + QueueLimits.SessionWindow });
            }
        }
    }

    /// <summary>Stops using a session that the cluster has closed.</summary>
    public void Forget(Opened session)
    {
        lock (_gate)
        {
            _sessions -= session.IsForgotten ? 0 : 1;
            session.IsForgotten = true;
            OpenIfNeeded();
        }
    }

    private async Task<Place> WaitAsync(LinkedListNode<TaskCompletionSource<Place>> waiter, CancellationToken cancellationToken)
    {
        using var registration = Guard.Unowned.Register(
            () =>
            {
                lock (_gate)
                {
                    if (waiter.Value.TrySetCanceled(cancellationToken))
                    {
                        _waiters.Remove(waiter);
                    }
                }
            },
            cancellationToken
        );
        return await waiter.Value.Task.ConfigureAwait(false);
    }

    /// <summary>Wakes only the first waiter, so that a burst of commands has linear cost. Called under the lock.</summary>
    private void Offer(Place place)
    {
        if (_waiters.First is { } first)
        {
            _waiters.RemoveFirst();
            first.Value.SetResult(place);
        }
        else
        {
            _free.Enqueue(place);
        }
    }

    /// <summary>Opens one session at a time. Called under the lock.</summary>
    private void OpenIfNeeded()
    {
        if (!_isOpening && _waiters.Count > 0 && _sessions < SessionsMax)
        {
            _isOpening = true;
            _ = OpenAsync();
        }
    }

    private async Task OpenAsync()
    {
        // Not under the lock.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        try
        {
            Add(new Opened(await open().ConfigureAwait(false)));
        }
        catch (Exception failure)
        {
            // Without a quorum, no session can be opened.
            FailWaiters(failure);
        }
    }

    private void Add(Opened session)
    {
        lock (_gate)
        {
            // All at once, or a command could wait for a place that a later one finds.
            _sessions++;
            for (var number = 1UL; number <= (ulong)places; number++)
            {
                Offer(new Place(session, number));
            }

            _isOpening = false;
            OpenIfNeeded();
        }
    }

    private void FailWaiters(Exception failure)
    {
        lock (_gate)
        {
            foreach (var waiter in _waiters)
            {
                waiter.SetException(failure);
            }

            _waiters.Clear();
            _isOpening = false;
        }
    }

    /// <summary>A session of the queue machine. It may have expired there.</summary>
    internal sealed class Opened(ulong id)
    {
        public ulong Id => id;

        public bool IsForgotten { get; set; }
    }

    /// <summary>A place in the machine's window, and the number of its next command. One command at a time uses a place.</summary>
    internal readonly record struct Place(Opened Session, ulong Number);
}
