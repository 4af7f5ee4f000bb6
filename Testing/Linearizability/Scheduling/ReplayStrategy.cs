namespace Wetware.Linearizability.Scheduling;

/// <summary>Replays a recorded list of thread switches. It makes each of them where that is possible, and no others.</summary>
internal sealed class ReplayStrategy(Switch[] switches) : IStrategy
{
    private readonly ILookup<(int, int), int> _targets = switches
        .Where(static one => one.Idle == TimeSpan.Zero)
        .ToLookup(static one => (one.Activity, one.Step), static one => one.Target);

    public Overtaking? LateTick { get; init; }

    public bool HasCrossing => Array.Exists(switches, static one => one.Idle == SkippedTime.Crossing);

    public bool Preempts(ControlledThread thread) => _targets.Contains((thread.Activity, thread.Steps));

    public TimeSpan IdleTime(ControlledThread thread) =>
        Array.Find(switches, one => one.Idle > TimeSpan.Zero && one.Activity == thread.Activity && one.Step == thread.Steps).Idle;

    public bool Jumps(ControlledThread previous, List<ControlledThread> candidates) =>
        _targets[(previous.Activity, previous.Steps)].Contains(Switch.Jump);

    public int Choose(ControlledThread previous, List<ControlledThread> candidates) =>
        Math.Max(0, candidates.FindIndex(one => _targets[(previous.Activity, previous.Steps)].Contains(one.Id)));
}
