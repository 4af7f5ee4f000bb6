namespace Wetware.Host.Services.Machines.Runner;

/// <summary>
/// Detects from counters whether the thread of an application's state machine lags or hangs, at each tick of a timer. It counts ticks and
/// reads no clock, so a pause of the whole process is no hang.
/// </summary>
internal sealed class MachineWatchdog
{
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    /// <summary>Ticks after which the machine counts as lagging or stalled, so that calls go to another replica.</summary>
    private const int LateTicks = 4;

    /// <summary>Ticks after which a call counts as hung.</summary>
    private const int HungTicks = 20;

    private (ulong Count, long Since) _steps;
    private (long Count, long Since) _saved;

    public long Ticks { get; private set; }

    /// <summary>Advances the time while the thread has work.</summary>
    /// <param name="arrivedAt">The <see cref="Ticks"/> at which its oldest work arrived.</param>
    /// <param name="steps">Grows with each call of the application's code.</param>
    /// <param name="savedBytes">Grows while a snapshot is written.</param>
    public MachineLiveness Tick(long arrivedAt, ulong steps, long savedBytes)
    {
        Ticks++;
        _steps = steps == _steps.Count ? _steps : (steps, Ticks);
        _saved = savedBytes == _saved.Count ? _saved : (savedBytes, Ticks);
        var stalledAt = Math.Max(arrivedAt, _steps.Since);
        return Ticks - Math.Max(stalledAt, _saved.Since) >= HungTicks ? MachineLiveness.Hung
            : Ticks - stalledAt >= LateTicks ? MachineLiveness.Stalled
            : Judge(arrivedAt);
    }

    /// <summary>The liveness of a thread that makes progress, and whose oldest work arrived at some tick.</summary>
    public MachineLiveness Judge(long arrivedAt) => Ticks - arrivedAt >= LateTicks ? MachineLiveness.Lagging : MachineLiveness.Current;
}
