using Wetware.Measuring.Loops;

namespace Wetware.Cli.Bench;

/// <summary>A round whose operations the cluster has stored.</summary>
/// <param name="Offered">The offered rate; null for a closed loop.</param>
/// <param name="Round">Its operations and their latencies.</param>
/// <param name="IsSaturated">Whether the rate was not kept. Its latencies then only tell how long the round was.</param>
internal sealed record BenchResult(int? Offered, Round Round, bool IsSaturated);
