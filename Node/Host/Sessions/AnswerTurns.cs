using System.Runtime.CompilerServices;
using Wetware.Core;
using Wetware.Host.Loops;

namespace Wetware.Host.Sessions;

/// <summary>
/// Limits the answers that are being made for one account. A connection is charged for an answer only when it is complete. Without turns,
/// many small calls could make all their large answers at once. A call waits among those of its account first, so that a flood delays
/// other accounts little. Safe for concurrent use.
/// </summary>
// A semaphore without a wait handle has no resources to release.
#pragma warning disable CA1001
internal sealed class AnswerTurns
#pragma warning restore CA1001
{
    /// <summary>Lists that are being made for an account. Each can take some megabytes. Further calls wait.</summary>
    public const int ListsMax = 2;

    /// <summary>Answers of up to a megabyte, mostly of a few bytes, that are being made for an account. Further calls wait.</summary>
    private const int ItemsMax = 64;

    /// <summary>Blocks that are searched on other nodes for an account: three quarters of all searches. Further calls wait.</summary>
    private const int BlocksMax = 24;

    /// <summary>Accounts that can use all their turns at once in this process. Then calls wait.</summary>
    private const int BusyAccountsMax = 8;

    /// <summary>Bytes that a call takes while it waits, and while it is canceled after the end of its connection.</summary>
    private const int WaitBytes = 4 << 10;

    private static readonly long s_waitingMax = Heap.Limit(256L << 20, share: 16) / WaitBytes;
    private static int s_waiting;
    private static readonly SemaphoreSlim s_lists = new(BusyAccountsMax * ListsMax);
    private static readonly SemaphoreSlim s_items = new(BusyAccountsMax * ItemsMax);
    private readonly SemaphoreSlim _lists = new(ListsMax);
    private readonly SemaphoreSlim _items = new(ItemsMax);
    private readonly SemaphoreSlim _orders = new(ItemsMax);
    private readonly SemaphoreSlim _blocks = new(BlocksMax);
    private int _waiting;

    /// <summary>
    /// Admits a call about members or groups, or the start of a crawl. These ask other nodes and write to the log. It does not wait, so
    /// that neither queries nor other accounts can keep an operator out.
    /// </summary>
    /// <exception cref="WetwareException">The account has too many of them in progress.</exception>
    public Turn ForOrder() =>
        _orders.Wait(0)
            ? new Turn(_orders, all: null)
            : throw new WetwareException(
                FailureReason.Exhausted,
                $"this client has {ItemsMax} calls about the cluster in progress already"
            );

    /// <summary>Waits until a list can be made. Its holder must not wait for another turn, or for a client.</summary>
    public ValueTask<Turn> ForListAsync(CancellationToken stop) => TakeAsync(_lists, s_lists, stop);

    /// <summary>Waits until a single value or the reply to a lease can be made.</summary>
    public ValueTask<Turn> ForItemAsync(CancellationToken stop) => TakeAsync(_items, s_items, stop);

    /// <summary>Waits until a block can be searched. That can take seconds, so it takes no turn from single values.</summary>
    public ValueTask<Turn> ForBlockAsync(CancellationToken stop) => TakeAsync(_blocks, all: null, stop);

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<Turn> TakeAsync(SemaphoreSlim own, SemaphoreSlim? all, CancellationToken stop)
    {
        var (mine, total) = (Interlocked.Increment(ref _waiting), Interlocked.Increment(ref s_waiting));
        try
        {
            if (total > s_waitingMax && mine > ItemsMax)
            {
                throw new WetwareException(
                    FailureReason.Exhausted,
                    $"{s_waitingMax} queries already wait at this node; send fewer at once"
                );
            }

            await own.WaitAsync(stop).ConfigureAwait(false);
        }
        finally
        {
            Interlocked.Decrement(ref s_waiting);
            Invariant.Check(Interlocked.Decrement(ref _waiting) >= 0);
        }

        try
        {
            await (all?.WaitAsync(stop) ?? Task.CompletedTask).ConfigureAwait(false);
            return new Turn(own, all);
        }
        catch (OperationCanceledException)
        {
            own.Release();
            throw;
        }
    }

    /// <summary>A turn. Dispose it once, when the answer is in the results of its call.</summary>
    public readonly struct Turn(SemaphoreSlim own, SemaphoreSlim? all) : IDisposable
    {
        public void Dispose()
        {
            all?.Release();
            Invariant.Check(own.Release() < ItemsMax);
        }
    }
}
