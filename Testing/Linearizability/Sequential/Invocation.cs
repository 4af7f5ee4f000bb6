using Wetware.Linearizability.Weaving;

namespace Wetware.Linearizability.Sequential;

/// <summary>A generated call of a test without a model.</summary>
/// <param name="Operation">The number of its operation.</param>
/// <param name="Name">Shows it; null for a wait.</param>
/// <param name="Arguments">Its generated arguments.</param>
internal sealed record Invocation(int Operation, OperationName? Name, object?[] Arguments) : ICopied
{
    /// <summary>Waits until the object's background work is at rest, instead of a call.</summary>
    public static Invocation Settle { get; } = new(-1, null, []);

    /// <summary>
    /// If set, this time passes instead of a call. It also passes in the runs with one thread, so results after an expiry can be judged.
    /// </summary>
    public TimeSpan? Pause { get; private init; }

    public bool IsOperation => Operation >= 0;

    public static Invocation PauseOf(TimeSpan time) => new(-1, null, []) { Pause = time };

    public override string ToString() =>
        Name?.With(Arguments) ?? (Pause is { } time ? $"wait {ValueText.Of(time.TotalSeconds)} s" : "wait for background work");
}
