namespace Wetware.Host.Consensus.Proposals;

/// <summary>The thread on which the caller of a command or a query continues after its await.</summary>
internal enum Resumption
{
    /// <summary>On the thread pool, one after another with other waiters. For many callers that do not block.</summary>
    Batched,

    /// <summary>On the thread pool, as a separate work item. For the application's code, which may block.</summary>
    Alone,

    /// <summary>Inline, on the thread that produces the result. For code that only sends the result over a connection.</summary>
    Inline,
}
