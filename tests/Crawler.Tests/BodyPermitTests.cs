using Wetware.Crawler.Fetch;

namespace Wetware.Crawler.Tests;

public sealed class BodyPermitTests
{
    [Fact]
    public async Task A_download_goes_on_when_the_budget_has_room_and_a_canceled_one_takes_nothing()
    {
        using var stop = new CancellationTokenSource();
        var budget = new CrawlBudget();
        using BodyPermit slow = new(budget, default),
            large = new(budget, default),
            canceled = new(budget, default),
            next = new(budget, default);
        await slow.GrowAsync(Limits.DownloadBytesMax + 1, default);
        await large.GrowAsync(Limits.DownloadBytesMax / 3, default);
        var gone = canceled.GrowAsync(Limits.DownloadBytesMax / 3, stop.Token);
        var waiting = next.GrowAsync(Limits.DownloadBytesMax / 3, default);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => gone);
        Assert.False(waiting.IsCompleted);
        large.Dispose();
        await waiting.WaitAsync(TimeSpan.FromSeconds(60), TestContext.Current.CancellationToken);
    }

    [Fact]
    public async Task The_downloads_of_one_node_take_nothing_from_another()
    {
        using BodyPermit greedy = new(new(), default),
            other = new(new(), default);
        await greedy.GrowAsync(Limits.DownloadBytesMax + 1, default);
        Assert.True(greedy.TryHoldLarge());
        Assert.True(other.GrowAsync(Limits.DownloadBytesMax + 1, default).IsCompleted);
        Assert.True(other.TryHoldLarge());
    }

    [Fact]
    public async Task An_account_leaves_room_and_the_next_turn_to_another()
    {
        var budget = new CrawlBudget();
        using BodyPermit first = new(budget, default) { Account = 1 },
            second = new(budget, default) { Account = 1 },
            other = new(budget, default) { Account = 2 };
        const int Quarter = Limits.DownloadBytesMax / 2 / 4;
        Assert.Equal((true, false, true), (first.TryGrow(3 * Quarter), second.TryGrow(Quarter), other.TryGrow(Quarter)));
        Assert.True(first.TryHoldLarge());
        var (later, next) = (second.HoldAsync(isLarge: true), other.HoldAsync(isLarge: true));

        first.Dispose();

        Assert.Same(next, await Task.WhenAny(later, next));
        other.Dispose();
        await later;
    }
}
