using Wetware.Core;

namespace Wetware.Queue.Applications;

/// <summary>
/// How a replica of an application's state machine differs from other replicas, or from the application build that ran before it.
/// </summary>
/// <param name="IsOutvoted">
/// Whether a majority of the voters agrees on a result other than this replica's. Otherwise, it is not known which replica is right.
/// </param>
/// <param name="Entry">The first entry at which the difference is known.</param>
/// <param name="Finding">A human-readable description of the difference.</param>
internal sealed record Divergence(bool IsOutvoted, LogIndex Entry, string Finding)
{
    /// <summary>
    /// Whether the members of replies or messages differed. Later checkpoints do not cover those, so they cannot clear it.
    /// </summary>
    public bool IsLasting { get; init; }

    /// <summary>Whether only the states differed. A checkpoint that skips them cannot clear it.</summary>
    public bool IsOfState { get; init; }
}
