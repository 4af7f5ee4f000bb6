using Wetware.Core;
using Wetware.Host.Services.Queues;

namespace Wetware.Host.Tests.Queues;

/// <summary>The keys of consumers have a reserve beyond a quota.</summary>
public sealed class TenantUsageTests
{
    [Theory]
    [InlineData(1_000_000, 90, 100, true)]
    [InlineData(1_000_000, 91, 100, false)]
    [InlineData(1_000_000, 0, 0, false)]
    [InlineData(1_090, 1_090, 100, true)]
    [InlineData(1_091, 1_091, 100, false)]
    public async Task Only_keys_use_up_the_reserve(long all, long keys, long reserve, bool fits)
    {
        var usage = new TenantUsage(_ => Task.FromResult((all, keys)));
        var failure = await Record.ExceptionAsync(() => usage.BeginAsync(bytes: 10, quota: 1_000, reserve).AsTask());
        Assert.Equal(fits ? null : FailureReason.Exhausted, ((WetwareException?)failure)?.Reason);
    }
}
