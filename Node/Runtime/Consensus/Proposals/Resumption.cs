namespace Wetware.Host.Consensus.Proposals;

/// <summary>The thread on which the caller of a command or a query continues after its await.</summary>
internal enum Resumption
{
    /// <summary>On the thread pool, one after another with other waiters. For many callers that do not block.</summary>
    Batched,

    /// <summary>On the thread pool, by itself. For the application's code, which may block.</summary>
    Alone,

    /// <summary>On the thread that has the result, so without the thread pool. For code that only sends it over a connection.</summary>
    Inline,
}
