using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Platform.Budget;
using Wetware.Host.Sessions;

namespace Wetware.AspNetCore.Requests;

/// <summary>
/// The memory of all HTTP requests of a node. What waits for a client is charged to <see cref="Bodies"/>. Parsing a body, or reading a page
/// of messages, takes several times their size for a moment, so large requests take turns at that. Safe for concurrent use.
/// </summary>
internal sealed class HttpMemory(MemoryBudget budget)
{
    private readonly FairSemaphore<PeerId> _work = new(budget.HttpWork, holdersPerKey: int.MaxValue);

    /// <summary>The bodies of requests and responses, and the pages that event streams are sending.</summary>
    public SharedQuota Bodies { get; } =
        new(ExceededLimit.Of(HttpLimits.BodiesBytesMax) with { Value = budget.HttpBodies }, "bytes of HTTP bodies in memory");

    /// <summary>Waits until a request can work on so many bytes. The caller disposes of the turn once its response is charged.</summary>
    /// <exception cref="WetwareException">The token was canceled first.</exception>
    public async ValueTask<Turn> TakeTurnAsync(PeerId account, long bytes, CancellationToken stop)
    {
        if (bytes <= HttpLimits.SmallBytesMax)
        {
            return default;
        }

        try
        {
            await _work.AcquireAsync(account, bytes, stop);
            return new(_work, account, bytes);
        }
        catch (OperationCanceledException failure)
        {
            throw new WetwareException(
                FailureReason.Unavailable,
                "other large requests have kept this one waiting; it had no effect",
                failure
            );
        }
    }

    public readonly struct Turn(FairSemaphore<PeerId>? work, PeerId account, long bytes) : IDisposable
    {
        public void Dispose() => work?.Release(account, bytes);
    }
}
