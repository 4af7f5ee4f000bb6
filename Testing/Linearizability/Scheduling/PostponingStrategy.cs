namespace Wetware.Linearizability.Scheduling;

/// <summary>
/// Confirms a suspected race. It repeats a schedule up to a given step, and holds that step's thread there while any other thread can run
/// (Sen, RaceFuzzer, PLDI 2008). If no synchronization orders the two accesses, the other thread reaches its access meanwhile.
/// </summary>
/// <param name="switches">The schedule.</param>
/// <param name="activity">The id of the call or other activity in which the thread is stopped.</param>
/// <param name="step">The number of the step within that activity.</param>
internal sealed class PostponingStrategy(Switch[] switches, int activity, int step) : IStrategy
{
    /// <summary>
    /// The most times that virtual time may jump to a timer while the thread is held, so that the other access can happen.
    /// </summary>
    private const int JumpsMax = 4;

    private readonly ReplayStrategy _replay = new(switches);
    private ControlledThread? _held;
    private int _jumps;

    public bool Preempts(ControlledThread thread)
    {
        if (_held is not null)
        {
            return false;
        }

        _held = thread.Activity == activity && thread.Steps == step ? thread : null;
        return _held is not null || _replay.Preempts(thread);
    }

    public TimeSpan IdleTime(ControlledThread thread) => _replay.IdleTime(thread);

    public bool Jumps(ControlledThread previous, List<ControlledThread> candidates) =>
        _held is not null && _held.Activity == activity && _held.Steps == step
            ? candidates.TrueForAll(one => one == _held) && _jumps++ < JumpsMax
            : _replay.Jumps(previous, candidates);

    public int Choose(ControlledThread previous, List<ControlledThread> candidates)
    {
        var chosen = _replay.Choose(previous, candidates);
        return candidates[chosen] == _held && _held.Steps == step ? (chosen + 1) % candidates.Count : chosen;
    }
}
