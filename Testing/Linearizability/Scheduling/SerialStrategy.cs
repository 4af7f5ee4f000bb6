using Wetware.Core;

namespace Wetware.Linearizability.Scheduling;

/// <summary>
/// Draws a schedule that skips as much time as another one, but has no race. Threads switch and time passes only between calls, and the
/// work of a timer ends before the next call begins.
/// </summary>
/// <param name="random">Chooses where.</param>
/// <param name="jump">How far each stall jumps from timer to timer.</param>
/// <param name="idleTimes">The idle times to choose from.</param>
internal sealed class SerialStrategy(Prng random, TimeSpan jump, TimeSpan[] idleTimes) : IStrategy
{
    /// <summary>A run jumps no more often than this, however short its timers are.</summary>
    private const int JumpsMax = 400;

    private Prng _random = random;
    private double? _chance;
    private int _jumps;

    // The thread that waits for the current stall, when that began, and the longest timer that has fired in it.
    private ControlledThread? _stalled;
    private TimeSpan _began;
    private TimeSpan _longest;

    private double Chance => _chance ??= 1.0 / (1 << _random.Between(0, 5));

    public bool Preempts(ControlledThread thread)
    {
        _stalled = _stalled == thread ? null : _stalled;
        if (!thread.IsBetweenCalls || IsOfStall(thread))
        {
            return false;
        }

        if (_stalled is null && jump > TimeSpan.Zero && _random.Chance(Chance))
        {
            _stalled = thread;
            _began = thread.Scheduler.Host.Elapsed;
            _longest = TimeSpan.Zero;
            return true;
        }

        return _random.Chance(0.3);
    }

    public TimeSpan IdleTime(ControlledThread thread) =>
        idleTimes.Length > 0 && !IsOfStall(thread) && _random.Chance(Chance)
            ? idleTimes[_random.Between(0, idleTimes.Length - 1)]
            : TimeSpan.Zero;

    public bool Jumps(ControlledThread previous, List<ControlledThread> candidates)
    {
        if (_stalled is not { IsBetweenCalls: true } || candidates.Exists(IsOfStall) || _jumps >= JumpsMax)
        {
            return false;
        }

        // A shorter timer that was set during the stall belongs to the work of a longer one, as when a flush awaits a slow server.
        var next = previous.Scheduler.Timers[0];
        var isOfWork = next.Length < _longest && next.Due - next.Length > _began;
        if (!isOfWork && previous.Scheduler.Host.Elapsed - _began >= jump)
        {
            return false;
        }

        _longest = next.Length > _longest ? next.Length : _longest;
        _jumps++;
        return true;
    }

    public int Choose(ControlledThread previous, List<ControlledThread> candidates)
    {
        // The clock is the last candidate, and has a negative id.
        var due = candidates.FindIndex(one => IsOfStall(one) || one.Id < 0);
        return due >= 0 ? due : _random.Between(0, candidates.Count - 1);
    }

    private bool IsOfStall(ControlledThread thread) => _stalled is not null && thread != _stalled && thread.Cause?.FiredAt > _began;
}
