using Wetware.Cli.Tests.Crashes;
using Wetware.Cli.Tests.Programs;
using Wetware.Core;
using Wetware.Testing;

namespace Wetware.Cli.Tests.BadInput;

/// <summary>Crawls have numbers. Existing ones can be listed and canceled, others are refused.</summary>
[Long]
public sealed class CrawlNumberTests(LiveNode live) : IClassFixture<LiveNode>
{
    [Theory]
    [InlineData("results")]
    [InlineData("crawl cancel")]
    [InlineData("crawl show --watch")]
    public async Task A_crawl_that_does_not_exist(string command) =>
        (await Ww.RunAsync([.. command.Split(' '), "99", "--join", live.Nodes[0].Address])).Refused(4, "there is no crawl 99");

    [Fact]
    public async Task A_crawl_that_is_cancelled_is_listed_as_such_and_one_without_a_page_fails()
    {
        await using var site = await TestSite.StartAsync(new Prng(Property.Seed()), pages: 100);
        (await Ww.RunAsync("crawl", site.Root, "--detach", "--delay", "60000", "--join", live.Nodes[0].Address)).Succeeded();
        (await Ww.RunAsync("crawl", "cancel", "1", "--join", live.Nodes[0].Address)).Succeeded();
        var listed = (await Ww.RunAsync("crawl", "ls", "--join", live.Nodes[0].Address)).Succeeded();
        Assert.Contains("Cancelled", Assert.Single(listed.OutputLines), StringComparison.Ordinal);

        var spec = Path.GetTempFileName();
        await File.WriteAllTextAsync(spec, "url = ['http://127.0.0.1:1/']\njson = true", TestContext.Current.CancellationToken);
        var dead = await Ww.RunAsync("crawl", "--spec", spec, "--join", live.Nodes[0].Address);
        File.Delete(spec);
        Assert.Equal(1, dead.Code);
        Assert.Contains("\"no page was fetched; http://127.0.0.1:1/: no connection\"", dead.Output, StringComparison.Ordinal);
    }
}
