namespace Wetware.Linearizability.Scheduling;

/// <summary>A timer has expired in the middle of a tick. See <see cref="BackgroundLoops"/>.</summary>
/// <param name="Began">When the tick began.</param>
/// <param name="SwitchesBefore">The number of the run's switches before that.</param>
/// <param name="Due">When the timer was due.</param>
internal sealed record Overtaking(TimeSpan Began, int SwitchesBefore, TimeSpan Due);
