using Wetware.Core;
using Wetware.Host.Sessions;

namespace Wetware.Host.Tests.Sessions;

public sealed class AccountLimiterTests
{
    [Fact]
    public void A_flood_of_orders_is_refused_only_for_its_account_and_while_it_lasts()
    {
        var flooder = new AccountLimiter();
        var orders = Enumerable.Range(0, 64).Select(_ => flooder.ForOrder()).ToArray();
        Assert.Equal(FailureReason.Exhausted, Assert.Throws<WetwareException>(() => flooder.ForOrder()).Reason);
        using var other = new AccountLimiter().ForOrder();
        orders[0].Dispose();
        using var next = flooder.ForOrder();
    }

    [Fact]
    public async Task A_flood_of_lists_delays_no_other_account_and_leaves_nothing_when_it_is_canceled()
    {
        var shared = new AccountLimiter.Shared(Platform.Budget.MemoryBudget.Process);
        var (flooder, other) = (new AccountLimiter(shared), new AccountLimiter(shared));
        using var stop = new CancellationTokenSource();
        var flood = Enumerable.Range(0, 50).Select(_ => flooder.ForListAsync(stop.Token).AsTask()).ToArray();
        Assert.Equal(AccountLimiter.ListsMax, flood.Count(static call => call.IsCompleted));
        Assert.True(other.ForListAsync(default).AsTask().IsCompletedSuccessfully);

        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Task.WhenAll(flood));
        Assert.Equal(0, shared.AddWaiting(0));
        (await flood[0]).Dispose();
        Assert.True(flooder.ForListAsync(default).AsTask().IsCompletedSuccessfully);
        Assert.False(flooder.ForListAsync(default).AsTask().IsCompleted);
    }
}
