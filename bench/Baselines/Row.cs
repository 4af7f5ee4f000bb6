using Wetware.Bench.Measurements;

namespace Wetware.Bench.Baselines;

/// <summary>One load that <see cref="CompareBench"/> runs on each build. Its results are one row of the tables.</summary>
/// <param name="Id">Its name on the command line.</param>
/// <param name="Name">Its name in the tables.</param>
internal abstract record Row(string Id, string Name)
{
    /// <summary>Whether it runs if the command line names no row.</summary>
    public bool IsDefault { get; init; } = true;

    /// <summary>Starts the nodes and clients that all rounds of one build share. <c>site</c> disposes them.</summary>
    public abstract Task<Comparison.Cell> PrepareAsync(Site site, CancellationToken stop);
}
