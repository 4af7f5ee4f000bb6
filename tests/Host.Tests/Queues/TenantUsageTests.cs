using Microsoft.Extensions.Time.Testing;
using Wetware.Core;
using Wetware.Host.Services.Queues.Quotas;

namespace Wetware.Host.Tests.Queues;

/// <summary>An account's storage quota is checked against recent measurements. The keys of consumers may exceed it by a reserve.</summary>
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
        var usage = new TenantUsage(_ => Task.FromResult((all, keys)), TimeProvider.System);
        var failure = await Record.ExceptionAsync(() => usage.BeginAsync(bytes: 10, quota: 1_000, reserve, usage.Now).AsTask());
        Assert.Equal(fits ? null : FailureReason.Exhausted, ((WetwareException?)failure)?.Reason);
    }

    [Fact]
    public async Task After_a_pause_a_client_sees_what_others_have_stored()
    {
        var (time, stored) = (new FakeTimeProvider(), 0L);
        var usage = new TenantUsage(_ => Task.FromResult((stored, 0L)), time);
        await usage.MeasureAsync();
        time.Advance(TimeSpan.FromSeconds(2));
        stored = 1_000;
        var refusal = await Assert.ThrowsAsync<WetwareException>(() => usage.BeginAsync(bytes: 10, quota: 1_000, 0, usage.Now).AsTask());
        Assert.Equal(FailureReason.Exhausted, refusal.Reason);
    }
}
