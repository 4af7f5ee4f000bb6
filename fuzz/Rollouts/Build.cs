namespace Wetware.Fuzz.Rollouts;

/// <summary>A build of the application.</summary>
/// <param name="Version">The version of its <see cref="Seats"/> machine.</param>
/// <param name="Holds">Whether the switch to that version waits for the operator.</param>
/// <param name="Bug">What is wrong with it.</param>
internal sealed record Build(int Version = 1, bool Holds = false, Bug Bug = Bug.None)
{
    public override string ToString() => $"version {Version}{(Holds ? ", held" : "")}{(Bug == Bug.None ? "" : $", bug {Bug}")}";
}
