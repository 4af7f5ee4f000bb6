namespace Wetware.Crawler;

/// <summary>What a <see cref="VisitMachine"/> needs next, or how it has ended.</summary>
internal enum VisitState
{
    /// <summary>It needs the response for its subject.</summary>
    Fetching,

    /// <summary>It needs to know whether its subject, the target of a redirect, has or will have another result.</summary>
    LookingUp,

    /// <summary>It has reached a page by redirects, and needs the right to report it.</summary>
    Claiming,

    /// <summary>It leaves its subject to another result, and needs to know whether the redirects of that one end.</summary>
    Tracing,

    /// <summary>The next request must wait for a lease of its host.</summary>
    Deferred,

    /// <summary>The URL has its outcome.</summary>
    Done,
}
