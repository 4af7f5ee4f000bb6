using Wetware.Core;
using Wetware.Host.Sessions;

namespace Wetware.Host.Tests.Sessions;

public sealed class ConcurrencyLimiterTests
{
    [Fact]
    public void A_flood_of_orders_is_refused_only_for_its_account_and_while_it_lasts()
    {
        var flooder = new ConcurrencyLimiter();
        var orders = Enumerable.Range(0, 64).Select(_ => flooder.ForOrder()).ToArray();
        Assert.Equal(FailureReason.Exhausted, Assert.Throws<WetwareException>(() => flooder.ForOrder()).Reason);
        using var other = new ConcurrencyLimiter().ForOrder();
        orders[0].Dispose();
        using var next = flooder.ForOrder();
    }
}
