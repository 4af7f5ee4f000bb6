using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Timers;

namespace Wetware.Linearizability.Hooks;

/// <summary>
/// Takes the place of <see cref="System.Timers.Timer"/> in rewritten code, and ticks in virtual time. The original's code is not rewritten,
/// so it would set a real timer.
/// </summary>
[SuppressMessage("Performance", "CA1852", Justification = "Rewritten code derives from it.")]
internal class ComponentTimer : Component, ISupportInitialize
{
    private double _interval = 100;
    private bool _repeats = true;
    private bool _isInitializing;
    private bool _startsAfterInit;
    private bool _isDisposed;
    private ITimer? _timer;

    /// <summary>
    /// A token that identifies the current start of the timer. A tick that was queued before a stop has an old one, and does nothing.
    /// </summary>
    private object? _start;

    public ComponentTimer() { }

    public ComponentTimer(double interval) =>
        _interval = Math.Ceiling(interval) is > 0 and <= int.MaxValue and var whole
            ? whole
            : throw new ArgumentException($"'{interval}' is no valid interval", nameof(interval));

    public ComponentTimer(TimeSpan interval)
        : this(interval.TotalMilliseconds) { }

    public event ElapsedEventHandler? Elapsed;

    public ISynchronizeInvoke? SynchronizingObject { get; set; }

    public bool AutoReset
    {
        get => _repeats;
        set
        {
            if (_repeats != value)
            {
                _repeats = value;
                Arm();
            }
        }
    }

    public double Interval
    {
        get => _interval;
        set
        {
            _interval = value > 0 ? value : throw new ArgumentException($"'{value}' is no valid interval", nameof(value));
            Arm();
        }
    }

    public bool Enabled
    {
        get => IsEnabled;
        set
        {
            if (_isInitializing)
            {
                _startsAfterInit = value;
            }
            else if (value && !IsEnabled)
            {
                IsEnabled = true;
                ObjectDisposedException.ThrowIf(_isDisposed, GetType() == typeof(ComponentTimer) ? typeof(System.Timers.Timer) : GetType());
                _timer ??= ClockHooks.Callbacks.CreateTimer(Tick, _start = new(), Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
                Arm();
            }
            else if (!value && IsEnabled)
            {
                Release();
            }
        }
    }

    private bool IsEnabled { get; set; }

    public void Start() => Enabled = true;

    public void Stop() => Enabled = false;

    public void BeginInit()
    {
        Close();
        _isInitializing = true;
    }

    public void EndInit()
    {
        _isInitializing = false;
        Enabled = _startsAfterInit;
    }

    public void Close()
    {
        _isInitializing = false;
        _startsAfterInit = false;
        Release();
    }

    protected override void Dispose(bool disposing)
    {
        Close();
        _isDisposed = true;
        base.Dispose(disposing);
    }

    private void Release()
    {
        IsEnabled = false;
        _start = null;
        _timer?.Dispose();
        _timer = null;
    }

    private void Arm()
    {
        var interval = TimeSpan.FromMilliseconds(Math.Ceiling(_interval));
        _timer?.Change(interval, _repeats ? interval : Timeout.InfiniteTimeSpan);
    }

    private void Tick(object? start)
    {
        if (start != _start)
        {
            return;
        }

        IsEnabled &= _repeats;
        var (handler, tick) = (Elapsed, new ElapsedEventArgs(ClockHooks.Now()));
        try
        {
            if (handler is not null && SynchronizingObject is { InvokeRequired: true } owner)
            {
                owner.BeginInvoke(handler, [this, tick]);
            }
            else
            {
                handler?.Invoke(this, tick);
            }
        }
        catch (Exception failure) when (failure is not Scheduling.RunAbortedException)
        {
            // Ignore the exception. System.Timers.Timer also swallows the exceptions of its handlers, and correct programs rely on that.
        }
    }
}
