using System.Runtime.CompilerServices;
using Wetware.Core.Threading;
using Wetware.Host.Platform.Budget;
using Wetware.Protocol;

namespace Wetware.Host.Replication;

/// <summary>
/// Limits the bytes of the in-flight commands of all sessions. Each session has one limiter, in which its commands wait in order. A command
/// that waits is charged to its connection, and ends with it. One in flight is copied for the log and for each member, and outlives its
/// connection. Safe for concurrent use.
/// </summary>
/// <param name="shared">From <see cref="NewShared"/>, for all sessions of a node.</param>
// A semaphore without a wait handle has no resources to release.
#pragma warning disable CA1001
internal sealed class CommandLimiter(FairSemaphore<CommandLimiter> shared)
#pragma warning restore CA1001
{
    /// <summary>
    /// A command up to this many bytes costs no more than any other call, so it does not wait for the commands of other sessions.
    /// </summary>
    private const int SmallBytesMax = 2 << 10;

    /// <summary>Bytes of all commands in flight, however large the budget is. More would not keep the disk busier.</summary>
    private const long BytesMax = 32L << 20;

    private readonly SemaphoreSlim _first = new(1);

    public static FairSemaphore<CommandLimiter> NewShared(MemoryBudget budget) =>
        new(Math.Min(BytesMax, budget.Commands), holdersPerKey: int.MaxValue);

    /// <summary>Sends a command when there is room. Each command in progress ends by its timeout at the latest.</summary>
    public ValueTask<Outcome> SendAsync<T>(int bytes, T state, Func<T, ValueTask<Outcome>> send, CancellationToken stop) =>
        bytes <= SmallBytesMax && _first.CurrentCount > 0 ? send(state) : SendInOrderAsync(bytes, state, send, stop);

    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    private async ValueTask<Outcome> SendInOrderAsync<T>(int bytes, T state, Func<T, ValueTask<Outcome>> send, CancellationToken stop)
    {
        await _first.WaitAsync(stop).ConfigureAwait(false);
        var isFirst = true;
        var isCharged = false;
        try
        {
            if (bytes > SmallBytesMax)
            {
                await shared.AcquireAsync(this, bytes, stop).ConfigureAwait(false);
                isCharged = true;
            }

            var sending = send(state);
            isFirst = false;
            _first.Release();
            return await sending.ConfigureAwait(false);
        }
        finally
        {
            if (isCharged)
            {
                shared.Release(this, bytes);
            }

            if (isFirst)
            {
                _first.Release();
            }
        }
    }
}
