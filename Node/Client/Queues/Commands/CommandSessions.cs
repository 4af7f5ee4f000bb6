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
    private readonly ChangeSignal _freed = new();
    private Task _opening = Task.CompletedTask;
    private int _sessions;
    private volatile bool _isUsed;

    /// <summary>Whether a command has ended in a session. The first one has to wait for that, and later ones must not pass it.</summary>
    public bool IsOpen => _isUsed;

    /// <summary>Takes a number that no command in progress uses. Opens another session if there is none.</summary>
    public async ValueTask<Place> TakeAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            Task freed;
            lock (_gate)
            {
                while (_free.TryDequeue(out var place))
                {
                    if (!place.Session.IsForgotten)
                    {
                        return place;
                    }
                }

                freed = _freed.Next;
            }

            // Without a quorum, no session can be opened. The caller receives the error.
            var first = await Task.WhenAny(freed, OpenMore(freed)).WaitAsync(cancellationToken).ConfigureAwait(false);
            await first.ConfigureAwait(false);
        }
    }

    /// <summary>Gives a place to the next command.</summary>
    public void Release(Place place)
    {
        lock (_gate)
        {
            _free.Enqueue(place with { Number = place.Number + QueueLimits.SessionWindow });
            _isUsed = true;
        }

        _freed.Raise();
    }

    /// <summary>Stops using a session that the cluster has closed.</summary>
    public void Forget(Opened session)
    {
        lock (_gate)
        {
            _sessions -= session.IsForgotten ? 0 : 1;
            session.IsForgotten = true;
        }
    }

    /// <summary>Opens one session at a time. If there are enough, it only waits for <paramref name="free"/>.</summary>
    private Task OpenMore(Task free)
    {
        lock (_gate)
        {
            if (_opening.IsCompleted)
            {
                if (_sessions == SessionsMax)
                {
                    return free;
                }

                _opening = OpenAsync();
            }

            return _opening;
        }
    }

    private async Task OpenAsync()
    {
        // Not under the lock.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        var opened = new Opened(await open().ConfigureAwait(false));
        lock (_gate)
        {
            // All at once, or a command could wait for a place that a later one finds.
            _sessions++;
            for (var number = 1UL; number <= (ulong)places; number++)
            {
                _free.Enqueue(new Place(opened, number));
            }
        }

        _freed.Raise();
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
