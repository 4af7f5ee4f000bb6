using Wetware.Core;

namespace Wetware.Queue.Applications;

/// <summary>
/// How a replica of an application's state machine differs from other replicas, or from the application build that ran before it.
/// </summary>
/// <param name="IsOutvoted">Whether a majority agrees on another result. Otherwise, it is not known who is right.</param>
/// <param name="Entry">The first entry at which the difference is known.</param>
/// <param name="Finding">The difference, for people.</param>
internal sealed record Divergence(bool IsOutvoted, LogIndex Entry, string Finding);
