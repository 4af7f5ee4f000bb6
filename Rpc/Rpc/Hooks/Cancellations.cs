using Wetware.Core.Threading;

namespace Wetware.Rpc.Hooks;

/// <summary>
/// Propagates a cancellation along a chain of calls. A peer can make the chain long enough to overflow the stack, so recursion is limited.
/// </summary>
internal static class Cancellations
{
    /// <summary>
    /// Signals the token of a handler, and aborts its tail call: the call to which it has delegated its results. Deep in a chain, it
    /// continues from the thread pool.
    /// </summary>
    public static void PassOn(CancellationTokenSource? source, OutgoingCall? tail, uint tailVersion)
    {
        if (source is null && tail is null)
        {
            return;
        }

        if (!Nesting.TryEnter())
        {
            Guard.Unowned.Queue(static rest => PassOn(rest.source, rest.tail, rest.tailVersion), (source, tail, tailVersion));
            return;
        }

        try
        {
            CleanupFailures.Cancel(source);
            tail?.Abort(tailVersion);
        }
        finally
        {
            Nesting.Leave();
        }
    }
}
