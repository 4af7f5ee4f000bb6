namespace Wetware.Linearizability.Fuzzing;

/// <summary>A way to reach a branch of the user's code with one thread.</summary>
/// <param name="Sequence">The calls.</param>
/// <param name="Positions">Those that take the branch, in order. The first is where the behaviour changes, as at a limit or a resize.</param>
internal sealed record Boundary<TInput>(TInput[] Sequence, int[] Positions);
