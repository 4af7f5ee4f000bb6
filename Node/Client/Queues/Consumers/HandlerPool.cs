using System.Runtime.ExceptionServices;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// Runs the handlers of one consumer, a limited number at a time, in the order of their leases. A single leasing loop adds the messages and
/// waits for free capacity. Each message runs in a <c>HandlerSlot</c>, which calls back from any thread.
/// </summary>
internal sealed class HandlerPool : IDisposable
{
    /// <summary>
    /// The maximum number of hung handlers (those that still run after their timeout and its grace period) that can keep running without
    /// counting against the concurrency limit. Any further hung handlers do count, so the consumer eventually gets stuck.
    /// </summary>
    private const int HungMax = 64;

    /// <summary>
    /// How long a stopping consumer waits for cancelled handlers and the last acks. After that, their leases are left to expire.
    /// </summary>
    private static readonly TimeSpan s_interruptMax = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly List<HandlerSlot> _all = [];
    private readonly Stack<HandlerSlot> _free = new();

    /// <summary>
    /// The slots whose messages wait for a handler. Invariant: it is empty unless all handlers are running, or the consumer stops.
    /// </summary>
    private readonly Queue<HandlerSlot> _waiting = new();
    private readonly AsyncAutoResetEvent _changed = new();
    private readonly CancellationTokenSource _stop;
    private readonly SessionOwner? _owner;
    private readonly CancellationToken _asked;
    private readonly ITimer _sweeper;
    private readonly ITimer _patience;
    private readonly PrefetchWindow _window;
    private readonly long _origin = TimeProvider.System.GetTimestamp();
    private ExceptionDispatchInfo? _fault;
    private int _running;
    private int _hung;

    /// <summary>The bytes of the messages whose leases have not ended.</summary>
    private long _heldBytes;

    /// <summary>The bytes of the buffers of the free slots. Invariant: at most <see cref="PrefetchWindow.BytesMax"/>.</summary>
    private long _spareBytes;

    private bool _isPatienceArmed;

    /// <summary>Written under the lock. Invariant: it is <see cref="Progress.Moving"/> unless all handlers are running.</summary>
    private volatile Progress _progress;

    /// <summary>The timestamp at which the pool last became <see cref="Progress.Busy"/>.</summary>
    private long _busySince;

    /// <summary>A fact for health checks, which stays true. The pool itself does not depend on it.</summary>
    private volatile bool _hasLeased;

    /// <summary>Whether the pool is disposed. Handlers can outlive it, so this is independent of their progress.</summary>
    private bool _isClosed;

    public HandlerPool(
        Func<QueueMessage, CancellationToken, ValueTask> handler,
        HandlerOptions options,
        SessionOwner? owner,
        CancellationToken stop
    )
    {
        (Handler, Options, _owner, _asked) = (handler, options, owner, stop);
        _stop = CancellationTokenSource.CreateLinkedTokenSource(stop, owner?.Ended ?? default);
        Stopping = _stop.Token;
        Guard = new(Fail);
        Guard.Register(_changed.Set, Stopping);
        var period = Math.Min(options.Visibility.Ticks / 4, (options.Timeout?.Ticks / 8) ?? long.MaxValue);
        _window = new(options.Concurrency, PrefetchWindow.OverlappedLatencies);
        _patience = Guard.CreateTimer(TimeProvider.System, OnPatienceOver);
        _sweeper = Guard.CreateTimer(TimeProvider.System, Sweep);
        _sweeper.Change(new(period), new(period));
        options.Observe?.Invoke(this);
    }

    /// <summary>Whether handlers return. The periodic check moves down this list, and a handler that frees its place resets it.</summary>
    private enum Progress : byte
    {
        /// <summary>No periodic check has found all handlers running since a place was last freed.</summary>
        Moving,

        /// <summary>All handlers have been running since <see cref="_busySince"/>.</summary>
        Busy,

        /// <summary>They have been running for a visibility timeout. The pool gives its waiting messages back, and leases none.</summary>
        Stalled,
    }

    public Func<QueueMessage, CancellationToken, ValueTask> Handler { get; }

    public HandlerOptions Options { get; }

    public ClusterRefusals Refusals { get; } = new();

    /// <summary>Catches exceptions from callbacks. Such an exception stops the consumer, which then throws it.</summary>
    public Guard Guard { get; }

    /// <summary>Cancelled when the consumer stops. No handler starts after that.</summary>
    public CancellationToken Stopping { get; }

    public bool IsStopping => Stopping.IsCancellationRequested;

    /// <summary>
    /// Whether the consumer has started to lease: the cluster has accepted a lease command, or the consumer reads a partitioned queue,
    /// where it may be assigned no partition to lease from.
    /// </summary>
    public bool HasLeased
    {
        get => _hasLeased;
        set => _hasLeased = value;
    }

    /// <summary>
    /// Whether all handlers are busy, and none has returned for a visibility timeout. The pool then holds no prefetched messages.
    /// </summary>
    public bool IsStalled => _progress == Progress.Stalled;

    /// <summary>Whether no handler can start, because too many handlers run on past their timeouts.</summary>
    public bool IsStuck => Volatile.Read(ref _hung) >= HungMax + Options.Concurrency;

    /// <summary>Leases for the pool; null between two feeds, and for partitions.</summary>
    public LeaseFeed? Feed { get; set; }

    /// <summary>Whether the consumer never holds two messages.</summary>
    public bool IsSerial => Options is { Concurrency: 1, FixedPrefetch: 0 };

    /// <inheritdoc cref="PrefetchWindow.CanReturn"/>
    public bool CanReturn => _window.CanReturn;

    /// <summary>Whether the prefetched messages have waited too long. There is no room until <see cref="ReturnWaitingAsync"/>.</summary>
    public bool HasSurplus { get; private set; }

    /// <summary>The number of messages whose leases have not ended.</summary>
    public int Held
    {
        get
        {
            lock (_gate)
            {
                return _all.Count - _free.Count;
            }
        }
    }

    /// <summary>
    /// Whether a message that must be leased alone could start at once: a handler is free, and no other such message is held. A message
    /// must be leased alone if earlier leases on it have expired, because the message may have crashed its consumer.
    /// </summary>
    public bool CanStartAlone
    {
        get
        {
            lock (_gate)
            {
                return _running < Options.Concurrency && !_all.Exists(static slot => slot.Lease is { IsAlone: true, IsLost: false });
            }
        }
    }

    private TimeSpan Now => TimeProvider.System.GetElapsedTime(_origin);

    /// <summary>
    /// The number of messages to lease now, beside the <c>asked</c> ones of the lease commands in flight. It is 0 while more than half of
    /// the window is filled, so that leases come in batches.
    /// </summary>
    public int RoomBeside(int asked)
    {
        lock (_gate)
        {
            var prefetch = Options.IsPartitioned ? 0 : Options.FixedPrefetch ?? _window.SizeAt(_heldBytes);
            var filled = _running + _waiting.Count + asked - Options.Concurrency;
            var room = Math.Min(prefetch - filled, HeldMax() - (_all.Count - _free.Count) - asked);
            return IsStalled || HasSurplus || filled > prefetch / 2 ? 0 : Math.Clamp(room, 0, QueueLimits.LeaseCountMax);
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _isClosed = true;
            _sweeper.Dispose();
            _patience.Dispose();
            _stop.Dispose();
            while (_free.TryPop(out var slot))
            {
                slot.Start();
            }
        }
    }

    /// <summary>Schedules the messages of a reply for handlers. Their bytes are copied.</summary>
    public void Add(LeaseSource source, LeasedBatch reply)
    {
        lock (_gate)
        {
            var now = Now;
            _window.Leased(reply.Latency, reply.Hint);
            foreach (var message in reply.Messages)
            {
                var slot = TakeSlot();
                Schedule(slot, slot.Copy(source, message), now);
            }

            if (!_isPatienceArmed && _waiting.Count > 0 && Options.FixedPrefetch is null && CanReturn)
            {
                _isPatienceArmed = true;
                _patience.Change(_window.Patience, Timeout.InfiniteTimeSpan);
            }
        }
    }

    /// <summary>Schedules the message of a lease for a handler.</summary>
    public void Add(Lease lease)
    {
        lock (_gate)
        {
            Schedule(TakeSlot(), lease, Now);
        }
    }

    /// <summary>Completes when there may be more room, or the consumer stops.</summary>
    public ValueTask ChangedAsync() => _changed.WaitAsync();

    /// <summary>Completes <see cref="ChangedAsync"/>.</summary>
    public void Signal() => _changed.Set();

    /// <summary>Gives back the messages that wait for a handler, and closes the window.</summary>
    public async Task ReturnWaitingAsync(TimeSpan patience)
    {
        HandlerSlot[] slots;
        lock (_gate)
        {
            slots = [.. _waiting];
            _waiting.Clear();
            _window.Close();
            HasSurplus = false;
        }

        await ReturnAsync(Array.ConvertAll(slots, static slot => slot.Lease!), patience).ConfigureAwait(false);
        foreach (var slot in slots)
        {
            if (!Free(slot))
            {
                slot.Start();
            }
        }
    }

    /// <inheritdoc cref="LeaseReturn"/>
    public Task ReturnAsync(Lease[] leases, TimeSpan patience) =>
        LeaseReturn.SendAsync(leases, keepsPlace: CanReturn && Options.FixedPrefetch is null, patience);

    /// <summary>Waits until all leases have ended.</summary>
    /// <returns>False if the time is over first, or the token is cancelled.</returns>
    public async Task<bool> WaitIdleAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Guard.Register(_changed.Set, limit.Token);
        limit.CancelAfter(timeout);
        while (Held > 0 && !limit.IsCancellationRequested)
        {
            await _changed.WaitAsync().ConfigureAwait(false);
        }

        return Held == 0;
    }

    /// <summary>Releases the messages that wait, and lets the running handlers finish.</summary>
    /// <exception cref="Exception">What <see cref="HandlerOptions.OnError"/> has thrown.</exception>
    /// <exception cref="ObjectDisposedException">The node or client has ended before the consumer was stopped.</exception>
    public async Task DrainAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        var returning = ReturnWaitingAsync(Lease.GiveBackMax);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(Options.DrainLimit, _owner?.Ended ?? default);
        if (!await WaitIdleAsync(Options.DrainTimeout, limit.Token).ConfigureAwait(false))
        {
            Leases().ForEach(static lease => lease.Interrupt());
            await WaitIdleAsync(s_interruptMax, CancellationToken.None).ConfigureAwait(false);
            await returning.ConfigureAwait(false);
            foreach (var lease in Leases())
            {
                lease.Abandon();
                Report(new MessageException(lease, FailureReason.TimedOut, "the consumer has stopped without it, and its lease expires"));
            }
        }

        _fault?.Throw();
        if (!_asked.IsCancellationRequested)
        {
            _owner?.ThrowIfEnded();
        }
    }

    /// <summary>Reports an outage, unless the node or client has ended. In that case, the consumer fails instead.</summary>
    public void ReportOutage(WetwareException failure)
    {
        if (_owner?.EndReason is null)
        {
            Report(failure);
        }
    }

    /// <summary>Reports an error after which the consumer goes on.</summary>
    public void Report(WetwareException failure)
    {
        try
        {
            ConsumerErrors.Report(Options.OnError, _owner, failure);
        }
        catch (Exception thrown)
        {
            Fail(thrown);
        }
    }

    /// <summary>Called when a handler has returned. The next handler starts without waiting for the message's ack.</summary>
    public void OnHandled(HandlerSlot slot)
    {
        lock (_gate)
        {
            PassPlace(slot);
        }

        // A feed learns of the room from the ack, so that its lease can share the ack's log entry.
        if (Feed is null)
        {
            _changed.Set();
        }
    }

    /// <summary>Called when a handler finally returns, after its attempt was already failed for exceeding the timeout.</summary>
    public void OnHungReturned(HandlerSlot slot)
    {
        lock (_gate)
        {
            if (_hung-- > HungMax)
            {
                PassPlace(slot);
            }
        }

        _changed.Set();
    }

    /// <summary>Called when the lease of a slot has ended.</summary>
    /// <returns>Whether the slot will be used again; false once the pool is disposed.</returns>
    public bool Free(HandlerSlot slot)
    {
        lock (_gate)
        {
            _heldBytes -= slot.Lease!.Bytes;
            if (_spareBytes + slot.SpareBytes > PrefetchWindow.BytesMax)
            {
                slot.Detach();
            }

            _spareBytes += slot.SpareBytes;
            slot.Lease = null;
            _free.Push(slot);
            _changed.Set();
            return !_isClosed;
        }
    }

    private void Fail(Exception failure)
    {
        lock (_gate)
        {
            _fault ??= ExceptionDispatchInfo.Capture(failure);
            _ = _isClosed ? null : _stop.CancelAsync();
        }
    }

    /// <summary>The most messages whose leases have not ended, which includes those whose acks are in flight.</summary>
    private int HeldMax()
    {
        if (IsSerial)
        {
            return 1;
        }

        // A window that has just shrunk must not wait for the acks of its earlier messages.
        var window = _heldBytes < PrefetchWindow.BytesMax ? QueueLimits.LeaseCountMax : 0;
        return 2 * (Options.Concurrency + (Options.FixedPrefetch ?? window));
    }

    private void PassPlace(HandlerSlot ended)
    {
        var now = Now;
        _progress = Progress.Moving;
        _running--;
        _window.Finish(now, ended.Since);
        if (!IsStopping && _waiting.TryDequeue(out var next))
        {
            Run(next, now);
        }
    }

    private void OnPatienceOver()
    {
        lock (_gate)
        {
            _isPatienceArmed = false;
            if (_isClosed || !_waiting.TryPeek(out var oldest))
            {
                return;
            }

            if (oldest.Since + _window.Patience - Now is { TotalMilliseconds: >= 1 } left)
            {
                _isPatienceArmed = true;
                _patience.Change(left, Timeout.InfiniteTimeSpan);
                return;
            }

            HasSurplus = true;
        }

        _changed.Set();
    }

    private void Sweep()
    {
        List<HandlerSlot> hung = [];
        lock (_gate)
        {
            if (_isClosed)
            {
                return;
            }

            if (Options.Timeout is { } timeout)
            {
                EndOverdue(timeout, hung);
            }

            UpdateProgress();
            HasSurplus |= IsStalled && _waiting.Count > 0;
        }

        foreach (var slot in hung)
        {
            _ = slot.FailHungAsync();
        }

        _changed.Set();
    }

    private void UpdateProgress()
    {
        if (_running < Options.Concurrency)
        {
            Invariant.Check(_progress == Progress.Moving && (_waiting.Count == 0 || IsStopping));
        }
        else if (_progress == Progress.Moving)
        {
            _busySince = TimeProvider.System.GetTimestamp();
            _progress = Progress.Busy;
        }
        else if (TimeProvider.System.GetElapsedTime(_busySince) >= Options.Visibility)
        {
            _progress = Progress.Stalled;
        }
    }

    private void EndOverdue(TimeSpan timeout, List<HandlerSlot> hung)
    {
        var grace = timeout < s_interruptMax ? timeout : s_interruptMax;
        for (var i = _all.Count - 1; i >= 0; i--)
        {
            if (_all[i].CheckTimeout(timeout, grace))
            {
                hung.Add(_all[i]);
                _heldBytes -= _all[i].Lease!.Bytes;
                _all.RemoveAt(i);
                if (++_hung <= HungMax)
                {
                    PassPlace(hung[^1]);
                }
            }
        }
    }

    private HandlerSlot TakeSlot()
    {
        if (!_free.TryPop(out var slot))
        {
            _all.Add(slot = new(this));
        }

        _spareBytes -= slot.SpareBytes;
        return slot;
    }

    private void Schedule(HandlerSlot slot, Lease lease, TimeSpan now)
    {
        Invariant.Check(slot.Lease is null && !_isClosed);
        slot.Lease = lease;
        slot.Since = now;
        _heldBytes += lease.Bytes;
        if (_running < Options.Concurrency && !IsStopping)
        {
            Run(slot, now);
        }
        else
        {
            _waiting.Enqueue(slot);
        }
    }

    private void Run(HandlerSlot slot, TimeSpan now)
    {
        _running++;
        _window.Start(now);
        slot.Since = now;
        slot.Start();
    }

    private List<Lease> Leases()
    {
        lock (_gate)
        {
            return [.. _all.Select(static slot => slot.Lease).OfType<Lease>()];
        }
    }
}
