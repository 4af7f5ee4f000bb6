using Wetware.Crawler.Fetch;

namespace Wetware.Crawler.Tests;

/// <summary>Runs alone, because it needs the download budget of the whole process.</summary>
[CollectionDefinition(nameof(BodyPermitTests), DisableParallelization = true)]
[Collection(nameof(BodyPermitTests))]
public sealed class BodyPermitTests
{
    [Fact]
    public async Task A_download_goes_on_when_the_budget_has_room_and_a_canceled_one_takes_nothing()
    {
        using var stop = new CancellationTokenSource();
        using BodyPermit slow = new(default),
            large = new(default),
            canceled = new(default),
            next = new(default);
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
}
