using Wetware.Core;
using Wetware.Core.Threading;

namespace Wetware.Host.Platform.Loops;

/// <summary>
/// An event loop. It runs a turn (one iteration of its body) when events arrive and at each tick, on one thread at a time. The thread that
/// posts an event to an idle loop can run its turns (see <see cref="Turns"/>). Otherwise, the loop's own thread does. If a turn throws, the
/// loop ends, because the body may be in an inconsistent state.
/// </summary>
/// <typeparam name="T">The events.</typeparam>
internal sealed class EventLoop<T> : ILoop, IDisposable
{
    private readonly ILoopBody<T> _body;
    private readonly Mailbox<T> _mailbox;
    private readonly long _tickMs;
    private readonly int _callerTurnsMax;
    private readonly Thread _thread;
    private readonly TimeProvider _clock;
    private readonly long _created;
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // A semaphore would spin before it sleeps, at every tick. That would be most of an idle node's cost.
    private readonly AutoResetEvent _leftTurns = new(false);
    private long _lastTick;
    private long _nextTick;
    private volatile bool _isStopping;

    // The id of the thread that runs the current turn, or 0, and the turn's start time. A thread sees its own id here only during its own
    // turn.
    private volatile int _turnThread;
    private long _turnTime;

    /// <param name="name">The name of the loop and its thread.</param>
    /// <param name="body">Handles the events.</param>
    /// <param name="tick">The interval of ticks.</param>
    /// <param name="offersMax">The number of waiting events at which <c>Offer</c> rejects further ones.</param>
    /// <param name="callerTurnsMax">
    /// The number of turns that a posting thread can run; 0 leaves all of them to the loop's own thread.
    /// </param>
    /// <param name="clock">The source of <see cref="Now"/>.</param>
    public EventLoop(
        string name,
        ILoopBody<T> body,
        TimeSpan tick,
        TimeProvider clock,
        int offersMax = int.MaxValue,
        int callerTurnsMax = 0
    )
    {
        _clock = clock;
        _created = _clock.GetTimestamp();
        _body = body;
        _mailbox = new Mailbox<T>(offersMax);
        _tickMs = (long)tick.TotalMilliseconds;
        _callerTurnsMax = callerTurnsMax;
        Invariant.Check(_tickMs > 0 && offersMax > 0 && callerTurnsMax >= 0);
        _thread = new Guard(failure => _ended.TrySetException(failure)).CreateThread("wetware-" + name, Run);
    }

    /// <summary>Completes when the loop has ended. Fails if a turn has thrown.</summary>
    public Task Ended => _ended.Task;

    /// <summary>
    /// Milliseconds since the loop was created. Inside a turn, it is the time at which the turn began. If it advanced within a turn, one
    /// event could give the body a later time than the next event does. Safe for concurrent use.
    /// </summary>
    public long Now => _turnThread == Environment.CurrentManagedThreadId ? _turnTime : ReadClock();

    /// <summary>The number of waiting events. Safe for concurrent use.</summary>
    public int Waiting => _mailbox.Count;

    /// <summary>Whether the loop has been told to stop, or has ended.</summary>
    public bool IsStopping => _isStopping;

    /// <summary>Whether the loop's own thread is running.</summary>
    public bool IsStarted => _thread.IsAlive;

    /// <summary>Starts the loop's thread.</summary>
    public void Start()
    {
        Invariant.Check(!IsStarted && !_isStopping);
        _lastTick = Now;
        _nextTick = _lastTick + _tickMs;
        _thread.Start();
    }

    /// <summary>Posts an event to the loop. If the loop is idle, the calling thread can run its next turns.</summary>
    /// <returns>False if the loop has ended.</returns>
    public bool Post(in T item) => Post(item, _callerTurnsMax);

    /// <inheritdoc cref="Post(in T)"/>
    /// <param name="item">The event.</param>
    /// <param name="turnsMax">The number of turns that this thread can run.</param>
    public bool Post(in T item, int turnsMax) => Began(_mailbox.TryPost(item, out var isIdle), isIdle, turnsMax);

    /// <summary>Posts several events, which the loop takes in one turn.</summary>
    /// <returns>False if the loop has ended.</returns>
    public bool Post(ReadOnlySpan<T> items) => Began(_mailbox.TryPost(items, out var isIdle), isIdle, _callerTurnsMax);

    /// <summary>Posts an event that can be dropped.</summary>
    /// <returns>False if too many events wait, or if the loop has ended.</returns>
    public bool Offer(in T item) => Began(_mailbox.TryOffer(item, out var isIdle), isIdle, _callerTurnsMax);

    /// <inheritdoc cref="Mailbox{T}.Withdraw"/>
    public List<T> Withdraw(Predicate<T> matches) => _mailbox.Withdraw(matches);

    /// <summary>Stops the loop: waits for the current turn, and for the body's <c>End</c>.</summary>
    public void Dispose()
    {
        _isStopping = true;
        if (_thread.IsAlive)
        {
            if (_mailbox.TryBegin())
            {
                LeaveTurns();
            }

            _thread.Join();
        }

        _leftTurns.Dispose();
    }

    bool ILoop.TakeTurn()
    {
        if (_isStopping)
        {
            End(null);
            return false;
        }

        try
        {
            _body.BeforeTurn(Thread.CurrentThread == _thread);
            var arrived = _mailbox.Take();
            Turn(arrived);
            arrived.Clear();
            return !_mailbox.TryEnd();
        }
#pragma warning disable CA1031 // The body may be in an inconsistent state, so the loop ends.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            End(failure);
            return false;
        }
    }

    void ILoop.LeaveTurns() => LeaveTurns();

    private long ReadClock() => _clock.GetElapsedTime(_created).Ticks / TimeSpan.TicksPerMillisecond;

    private void Turn(List<T> arrived)
    {
        _turnTime = ReadClock();
        _turnThread = Environment.CurrentManagedThreadId;
        try
        {
            // After a pause of the whole process, there is a single tick instead of one for each missed interval. Otherwise, a paused
            // node would start an election as soon as it continues.
            var isTick = Now >= _nextTick;
            if (isTick)
            {
                _lastTick = Now;
                Volatile.Write(ref _nextTick, Now + _tickMs);
            }

            _body.Turn(arrived, isTick);
            var next = _lastTick + (_tickMs * _body.TickSpan);
            Volatile.Write(ref _nextTick, isTick ? next : Math.Min(next, _nextTick));
        }
        finally
        {
            _turnThread = 0;
        }
    }

    private void LeaveTurns() => _leftTurns.Set();

    private bool Began(bool isTaken, bool isIdle, int turnsMax)
    {
        if (isIdle)
        {
            Turns.Run(this, turnsMax);
        }

        return isTaken;
    }

    /// <summary>
    /// Ends the body, even if a turn has failed during a stop. It runs only once, because the calling thread never releases its ownership
    /// of the loop.
    /// </summary>
    private void End(Exception? failure)
    {
        _isStopping = true;
        try
        {
            _body.End(_mailbox.Close(), failure);
        }
#pragma warning disable CA1031 // The owner of the loop learns of it.
        catch (Exception another)
#pragma warning restore CA1031
        {
            failure ??= another;
        }

        _ = failure is null ? _ended.TrySetResult() : _ended.TrySetException(failure);
    }

    private void Run()
    {
        while (!_ended.Task.IsCompleted)
        {
            var wait = Math.Max(1, Volatile.Read(ref _nextTick) - Now);
            if (_leftTurns.WaitOne((int)wait) || _mailbox.TryBegin())
            {
                Turns.Run(this, int.MaxValue);
            }
        }
    }
}
