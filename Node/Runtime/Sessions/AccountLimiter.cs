using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Platform.Budget;

namespace Wetware.Host.Sessions;

/// <summary>
/// Limits how many answers the node builds concurrently for one account (the peer id that logged in). An answer counts towards its
/// connection's memory limit only once it is complete. So without these permits, many small calls could make the node build all their large
/// answers at once. Waiting accounts are served round-robin, so that a flood delays other accounts little. Safe for concurrent use.
/// </summary>
/// <param name="shared">The permits of all accounts of the node; null to use permits that no other account shares, as in tests.</param>
internal sealed class AccountLimiter(AccountLimiter.Shared? shared = null)
{
    /// <summary>
    /// The maximum number of list answers that are built concurrently for an account. Each can take some megabytes. Further calls wait.
    /// </summary>
    public const int ListsMax = 2;

    /// <summary>
    /// The maximum number of single answers that are built concurrently for an account. Each takes up to a megabyte, but most take a few
    /// bytes. Further calls wait.
    /// </summary>
    private const int ItemsMax = 64;

    /// <summary>
    /// The maximum number of blob blocks that are fetched concurrently from other nodes for an account: three quarters of the node's limit.
    /// Further calls wait.
    /// </summary>
    private const int BlocksMax = 24;

    /// <summary>A large node has enough permits for this many accounts to use all of theirs at once. Further calls wait.</summary>
    private const int BusyAccountsMax = 8;

    /// <summary>A small node has one permit for lists for each so many bytes of its budget: a page and its copies take up to half.</summary>
    private const int BudgetBytesPerList = 64 << 20;

    /// <summary>The same for single answers.</summary>
    private const int BudgetBytesPerItem = 4 << 20;

    /// <summary>The memory in bytes that is budgeted for one waiting call, including its cancellation when its connection closes.</summary>
    private const int WaitBytes = 4 << 10;

    /// <summary>The maximum memory in bytes for all waiting calls, regardless of the node's memory budget.</summary>
    private const long WaitingBytesMax = 256L << 20;

    private readonly Shared _shared = shared ?? new(MemoryBudget.Process);
    private int _waiting;

    /// <summary>
    /// Takes a permit for a call about members or groups, or the start of a crawl. These ask other nodes and write to the log. It
    /// does not wait, so that neither queries nor other accounts can keep an operator out.
    /// </summary>
    /// <exception cref="WetwareException">The account has too many such calls in progress.</exception>
    public Permit ForOrder() =>
        _shared.Orders.TryAcquire(this)
            ? new Permit(_shared.Orders, this)
            : throw new WetwareException(
                FailureReason.Exhausted,
                $"this client has {ItemsMax} calls about the cluster in progress already"
            );

    /// <summary>Waits for a permit to build a list. The permit's holder must not wait for another permit, or for a client.</summary>
    public ValueTask<Permit> ForListAsync(CancellationToken stop) => TakeAsync(_shared.Lists, stop);

    /// <summary>Waits for a permit to build a single value or the reply to a lease.</summary>
    public ValueTask<Permit> ForItemAsync(CancellationToken stop) => TakeAsync(_shared.Items, stop);

    /// <summary>
    /// Waits for a permit to fetch a block from other nodes. That can take seconds, so these permits are separate from those for single
    /// values.
    /// </summary>
    public ValueTask<Permit> ForBlockAsync(CancellationToken stop) => TakeAsync(_shared.Blocks, stop);

    private ValueTask<Permit> TakeAsync(FairSemaphore<AccountLimiter> permits, CancellationToken stop) =>
        stop.IsCancellationRequested ? ValueTask.FromCanceled<Permit>(stop)
        : permits.TryAcquire(this) ? new(new Permit(permits, this))
        : WaitAsync(permits, stop);

    private async ValueTask<Permit> WaitAsync(FairSemaphore<AccountLimiter> permits, CancellationToken stop)
    {
        var mine = Interlocked.Increment(ref _waiting);
        var total = _shared.AddWaiting(1);
        try
        {
            if (total > _shared.WaitingMax && mine > ItemsMax)
            {
                throw new WetwareException(
                    FailureReason.Exhausted,
                    $"{_shared.WaitingMax} queries already wait at this node; send fewer at once"
                );
            }

            await permits.AcquireAsync(this, weight: 1, stop).ConfigureAwait(false);
            return new Permit(permits, this);
        }
        finally
        {
            _shared.AddWaiting(-1);
            Invariant.Check(Interlocked.Decrement(ref _waiting) >= 0);
        }
    }

    /// <summary>The permits that all accounts of a node share.</summary>
    public sealed class Shared(MemoryBudget budget)
    {
        private int _waiting;

        public long WaitingMax { get; } = Math.Min(WaitingBytesMax, budget.WaitingQueries) / WaitBytes;

        public FairSemaphore<AccountLimiter> Lists { get; } =
            new(Math.Clamp(budget.Total / BudgetBytesPerList, ListsMax + 1, BusyAccountsMax * ListsMax), ListsMax);

        public FairSemaphore<AccountLimiter> Items { get; } =
            new(Math.Clamp(budget.Total / BudgetBytesPerItem, 1, BusyAccountsMax * ItemsMax), ItemsMax);

        public FairSemaphore<AccountLimiter> Orders { get; } = new(long.MaxValue, ItemsMax);

        public FairSemaphore<AccountLimiter> Blocks { get; } = new(long.MaxValue, BlocksMax);

        /// <summary>Changes the number of waiting calls, and returns it.</summary>
        public int AddWaiting(int count) => Interlocked.Add(ref _waiting, count);
    }

    /// <summary>A permit. Dispose it once, when the answer is in the results of its call.</summary>
    public readonly struct Permit(FairSemaphore<AccountLimiter> permits, AccountLimiter account) : IDisposable
    {
        public void Dispose() => permits.Release(account);
    }
}
