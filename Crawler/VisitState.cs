namespace Wetware.Crawler;

/// <summary>What a <see cref="VisitMachine"/> needs next, or how it has ended.</summary>
internal enum VisitState
{
    /// <summary>The state machine needs the response for its current URL.</summary>
    Fetching,

    /// <summary>
    /// The state machine needs to know whether another task (a queued URL) has stored or will store the result for the target of a
    /// redirect.
    /// </summary>
    LookingUp,

    /// <summary>
    /// The state machine has reached a page by redirects. It needs the claim for that page: the cluster-wide, exclusive right to store its
    /// result.
    /// </summary>
    Claiming,

    /// <summary>
    /// The state machine leaves the redirect's target to another task, and needs to know whether the redirects form a loop.
    /// </summary>
    Tracing,

    /// <summary>The next request must wait until the rate limit of its host allows it, so the task is queued again.</summary>
    Deferred,

    /// <summary>The URL has its outcome.</summary>
    Done,
}
