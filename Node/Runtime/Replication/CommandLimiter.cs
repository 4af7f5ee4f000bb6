using System.Runtime.CompilerServices;
using Wetware.Core.Threading;
using Wetware.Host.Platform.Budget;

namespace Wetware.Host.Replication;

/// <summary>
/// Limits the bytes of the in-flight commands of all sessions. Each session has one limiter, in which its commands wait in order. A waiting
/// command counts towards the memory quota of its connection, and ends with that connection. A command in flight needs this separate limit,
/// because it is copied for the log and for each member, and outlives its connection. Safe for concurrent use.
/// </summary>
/// <param name="shared">From <see cref="NewShared"/>, for all sessions of a node.</param>
// The class need not be disposable: its semaphore has no wait handle, and so no resources to release.
#pragma warning disable CA1001
internal sealed class CommandLimiter(FairSemaphore<CommandLimiter> shared)
#pragma warning restore CA1001
{
    /// <summary>
    /// A command up to this many bytes costs no more than any other call, so it does not wait for the commands of other sessions.
    /// </summary>
    public const int SmallBytesMax = 2 << 10;

    /// <summary>The maximum bytes of all commands in flight, however large the budget is. More would not keep the disk busier.</summary>
    private const long BytesMax = 32L << 20;

    private readonly SemaphoreSlim _first = new(1);

    public static FairSemaphore<CommandLimiter> NewShared(MemoryBudget budget) =>
        new(Math.Min(BytesMax, budget.Commands), holdersPerKey: int.MaxValue);

    /// <summary>Waits until there is room for a command. Each command in progress ends by its timeout at the latest.</summary>
    public ValueTask<Permit> EnterAsync(int bytes, CancellationToken stop) =>
        bytes <= SmallBytesMax && _first.CurrentCount > 0 ? default : WaitInOrderAsync(bytes, stop);

    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    private async ValueTask<Permit> WaitInOrderAsync(int bytes, CancellationToken stop)
    {
        await _first.WaitAsync(stop).ConfigureAwait(false);
        if (bytes <= SmallBytesMax)
        {
            return new(this, chargedBytes: 0);
        }

        try
        {
            await shared.AcquireAsync(this, bytes, stop).ConfigureAwait(false);
            return new(this, bytes);
        }
        catch
        {
            _first.Release();
            throw;
        }
    }

    private void Refund(int bytes) => shared.Release(this, bytes);

    /// <summary>
    /// The permit for one in-flight command. Until <see cref="Sent"/>, the session's later commands wait, so that none overtakes it.
    /// </summary>
    internal struct Permit(CommandLimiter limiter, int chargedBytes)
    {
        private bool _holdsLater = true;

        /// <summary>Called when the command has started on its way to the log.</summary>
        public void Sent()
        {
            if (_holdsLater)
            {
                _holdsLater = false;
                limiter._first.Release();
            }
        }

        /// <summary>Must be called once, when the command has its outcome or has failed.</summary>
        public void End()
        {
            if (chargedBytes > 0)
            {
                limiter.Refund(chargedBytes);
            }

            Sent();
        }
    }
}
