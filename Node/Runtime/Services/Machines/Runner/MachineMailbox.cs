using Wetware.Core;
using Wetware.Core.Threading;

namespace Wetware.Host.Services.Machines.Runner;

/// <summary>
/// The work that waits for the thread of an application's state machine, and how that thread keeps up with it. Safe for concurrent use.
/// </summary>
internal sealed class MachineMailbox : IDisposable
{
    private const string StallReason = "the machine's code does not return on this replica";

    // Guards all fields. The machine's thread waits on it for work.
    private readonly object _gate = new();
    private readonly MachineWatchdog _watchdog = new();
    private readonly Func<(ulong Commands, long SavedBytes)?> _counters;
    private readonly Action<MachineLiveness> _worsened;
    private readonly ITimer _timer;
    private MachineInbox _arriving = new();
    private MachineInbox _running = new();
    private volatile MachineFault? _fault;
    private volatile MachineLiveness _liveness;
    private volatile bool _isBacklogged;
    private volatile int _position;
    private ulong _itemsDone;
    private bool _isWatched;

    /// <param name="counters">Returns counters that show progress within one work item; null while the machine loads its state.</param>
    /// <param name="worsened">Called at each tick of the watchdog at which the liveness has become worse.</param>
    /// <param name="clock">The source of the ticks.</param>
    /// <param name="guard">Creates the watchdog's timer, and catches the exceptions of its callback.</param>
    public MachineMailbox(
        Func<(ulong Commands, long SavedBytes)?> counters,
        Action<MachineLiveness> worsened,
        TimeProvider clock,
        Guard guard
    )
    {
        _counters = counters;
        _worsened = worsened;
        _timer = guard.CreateTimer(clock, Tick);
    }

    /// <summary>Why the mailbox is closed; null while it takes work.</summary>
    public MachineFault? Fault => _fault;

    public MachineLiveness Liveness => _liveness;

    public bool IsBacklogged => _isBacklogged;

    public long Bytes => _arriving.Bytes + _running.Bytes;

    /// <summary>Queues a committed entry. After <see cref="Close"/>, the entry is dropped.</summary>
    public void Add(LogIndex index, ulong time, ReadOnlySpan<byte> entry)
    {
        lock (_gate)
        {
            if (_fault is null)
            {
                _arriving.Add(index, time, entry);
                Signal();
            }
        }
    }

    public void Add(IMachineJob job, int bytes)
    {
        lock (_gate)
        {
            if (_fault is not null || _liveness >= job.FailsAt)
            {
                job.Fail(_fault?.Message ?? StallReason);
                return;
            }

            _arriving.Add(job, bytes);
            Signal();
        }
    }

    /// <summary>Ends the last batch, and waits for the next. Returns null after <see cref="Close"/>.</summary>
    public MachineInbox? Take()
    {
        lock (_gate)
        {
            _itemsDone += (ulong)_running.Items.Count;
            _position = 0;
            _running.Clear();
            while (_arriving.Items.Count == 0 && _fault is null)
            {
                _liveness = MachineLiveness.Current;
                Monitor.Wait(_gate);
            }

            Invariant.Check(_running.Items.Count == 0 && (_arriving.Items.Count > 0 || _fault is not null));
            (_running, _arriving) = (_arriving, _running);
            _isBacklogged = false;
            _liveness = _watchdog.Judge(_running.ArrivedAt);
            return _fault is null ? _running : null;
        }
    }

    /// <summary>Notes that the thread begins an item of its batch. Returns false after <see cref="Close"/>.</summary>
    public bool TryBegin(int position)
    {
        _position = position;
        return _fault is null;
    }

    /// <summary>Closes the mailbox, and fails all waiting jobs. Returns false if it was already closed.</summary>
    public bool Close(MachineFault fault)
    {
        lock (_gate)
        {
            if (_fault is not null)
            {
                return false;
            }

            _fault = fault;
            _isBacklogged = false;
            foreach (var item in _running.Items.Concat(_arriving.Items))
            {
                item.Job?.Fail(fault.Message);
            }

            _arriving = new();
            Monitor.Pulse(_gate);
            return true;
        }
    }

    public void Dispose() => _timer.Dispose();

    private void Signal()
    {
        _isBacklogged = _arriving.Bytes >= Limits.BacklogBytesMax;
        if (_arriving.Items.Count == 1)
        {
            _arriving.ArrivedAt = _watchdog.Ticks;
            Monitor.Pulse(_gate);
        }

        if (!_isWatched)
        {
            _isWatched = true;
            _timer.Change(MachineWatchdog.Interval, Timeout.InfiniteTimeSpan);
        }
    }

    private void Tick()
    {
        MachineLiveness before;
        MachineLiveness now;
        lock (_gate)
        {
            // The timer runs only while there is work, so that an idle machine causes no wake-ups.
            _isWatched = _fault is null && _running.Items.Count + _arriving.Items.Count > 0;
            _timer.Change(_isWatched ? MachineWatchdog.Interval : Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
            if (!_isWatched || _counters() is not var (commands, savedBytes))
            {
                return;
            }

            var oldest = _running.Items.Count > 0 ? _running : _arriving;
            before = _liveness;
            _liveness = now = _watchdog.Tick(oldest.ArrivedAt, _itemsDone + (ulong)_position + commands, savedBytes);
            if (now > before)
            {
                FailWaiting(now);
            }
        }

        if (now > before)
        {
            _worsened(now);
        }
    }

    private void FailWaiting(MachineLiveness liveness)
    {
        foreach (var (job, _, _, _) in _running.Items.Skip(_position + 1).Concat(_arriving.Items))
        {
            if (job?.FailsAt <= liveness)
            {
                job.Fail(StallReason);
            }
        }
    }
}
