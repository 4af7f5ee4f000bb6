namespace Wetware.Linearizability.Tests;

internal static class Histories
{
    /// <summary>Budgets that no load on the host exhausts.</summary>
    public static CheckOptions Patient { get; } = new() { MinimizeTimeout = TimeSpan.FromMinutes(1) };

    /// <summary>Checks calls that do not overlap.</summary>
    public static CheckResult InTurn<TState, TInput, TOutput>(
        this Model<TState, TInput, TOutput> model,
        params (TInput, TOutput)[] calls
    ) =>
        model.Check(
            [.. calls.Select((call, i) => new Operation<TInput, TOutput>(i % 3, call.Item1, call.Item2, 2 * i, (2 * i) + 1))],
            Patient
        );
}
