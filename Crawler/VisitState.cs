namespace Wetware.Crawler;

/// <summary>What a <see cref="VisitMachine"/> needs next, or how it has ended.</summary>
internal enum VisitState
{
    /// <summary>The machine needs the response for its current URL.</summary>
    Fetching,

    /// <summary>The machine needs to know whether another task reports, or will report, the target of a redirect.</summary>
    LookingUp,

    /// <summary>The machine has reached a page by redirects, and needs the claim that lets it report the page.</summary>
    Claiming,

    /// <summary>The machine leaves the redirect's target to another task, and needs to know whether the redirects form a loop.</summary>
    Tracing,

    /// <summary>The next request must wait for a lease of its host.</summary>
    Deferred,

    /// <summary>The URL has its outcome.</summary>
    Done,
}
