namespace Wetware.Testing.Deterministic.Os;

/// <summary>A lock or the lease of a message.</summary>
/// <param name="At">When a process took it.</param>
/// <param name="Length">The silence after which it expires. It is known only after the step in which it was taken.</param>
internal sealed record TakenLease(TimeSpan At, Func<TimeSpan> Length);
