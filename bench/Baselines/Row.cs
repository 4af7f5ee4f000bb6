using Wetware.Bench.Measurements;

namespace Wetware.Bench.Baselines;

/// <summary>A load of <see cref="CompareBench"/>.</summary>
/// <param name="Id">Its name on the command line.</param>
/// <param name="Name">Its name in the tables.</param>
internal abstract record Row(string Id, string Name)
{
    /// <summary>Whether it runs if the command line names no row.</summary>
    public bool IsDefault { get; init; } = true;

    /// <summary>Starts what all rounds of one build share. The site owns it.</summary>
    public abstract Task<Comparison.Cell> PrepareAsync(Site site, CancellationToken stop);
}
