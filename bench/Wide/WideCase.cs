namespace Wetware.Bench.Wide;

/// <summary>One way to use a feature.</summary>
/// <param name="Name">Its row in the table.</param>
/// <param name="Yardstick">The name of the nearest case that should be as fast; null if it has none.</param>
/// <param name="RunAsync">Prepares, measures once, checks the outcome, and cleans up.</param>
internal sealed record WideCase(string Name, string? Yardstick, Func<Task<WideResult>> RunAsync);
