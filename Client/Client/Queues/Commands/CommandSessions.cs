using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// The command sessions of one sender, and their free places. A command session is the state by which the cluster recognizes retries. A
/// place is a slot in which the cluster keeps the reply to one command. A session has <see cref="QueueLimits.SessionWindow"/> places (its
/// window), so many concurrent commands need several sessions. Safe for concurrent use.
/// </summary>
/// <remarks>
/// With a window of W, the first place serves the numbers 1, 1 + W, 1 + 2W and so on. Number 1 + W overwrites the reply to number 1. So it
/// is given out only when the caller of number 1 has stopped retrying.
/// </remarks>
/// <param name="open">Opens a session, and returns its id.</param>
/// <param name="places">How many places of each session's window are used. Fewer places make the cluster store fewer replies.</param>
internal sealed class CommandSessions(Func<Task<ulong>> open, int places)
{
    /// <summary>The maximum number of concurrent commands, if every session uses all its places. Further callers wait.</summary>
    private const int WindowMax = 1_024;

    private const int SessionsMax = WindowMax / QueueLimits.SessionWindow;

    private readonly Lock _gate = new();
    private readonly Queue<Place> _free = new();

    /// <summary>
    /// The callers that wait for a place. Invariant: none of their tasks is completed, and there are waiters only while no place is free.
    /// </summary>
    private readonly LinkedList<TaskCompletionSource<Place>> _waiters = new();
    private bool _isOpening;
    private int _sessions;
    private volatile bool _isUsed;

    /// <summary>
    /// Whether a command has finished in one of the sessions. Until then, commands may be waiting for the first session, and a later one
    /// could overtake them.
    /// </summary>
    public bool IsOpen => _isUsed;

    /// <summary>
    /// Takes a place that no command in progress uses. If none is free, it waits, and opens another session if the limit allows.
    /// </summary>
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

    /// <summary>Frees a reply slot (place), so that the next command can use it.</summary>
    public void Release(Place place)
    {
        lock (_gate)
        {
            Invariant.Check((place.Number - 1) % QueueLimits.SessionWindow < (ulong)places);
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
            Invariant.Check(_sessions >= 0);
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
            Invariant.Check(_free.Count == 0);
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
        // The caller holds the lock, so the session is opened on another thread.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        try
        {
            Add(new Opened(await open().ConfigureAwait(false)));
        }
        catch (Exception failure)
        {
            // Opening fails, for example, without a quorum. Pass the failure on to all waiting commands.
            FailWaiters(failure);
        }
    }

    private void Add(Opened session)
    {
        lock (_gate)
        {
            Invariant.Check(_isOpening && _sessions < SessionsMax);

            // All places are offered under one lock. Otherwise, a new command could take one before an older waiter.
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

    /// <summary>A command session that was opened in the cluster. It may have expired there.</summary>
    internal sealed class Opened(ulong id)
    {
        public ulong Id => id;

        public bool IsForgotten { get; set; }
    }

    /// <summary>
    /// A slot for one reply in a command session, and the number of the next command that uses it. Only one command at a time uses a slot.
    /// </summary>
    internal readonly record struct Place(Opened Session, ulong Number);
}
