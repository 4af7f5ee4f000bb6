using Microsoft.AspNetCore.Http;
using Wetware.Cli.Tests.Programs;
using static Wetware.Cli.Tests.Crawling.ScriptedSite;

namespace Wetware.Cli.Tests.Crawling;

/// <summary>Exit code 0 means that no item is missing, also for the commands that follow or export a crawl which they have not started.</summary>
[Long]
public sealed class DetachedCrawlTests : IDisposable
{
    private readonly Folder _folder = new();
    private readonly WwNode _node;

    public DetachedCrawlTests() => _node = new("a", _folder.File("data"));

    public void Dispose()
    {
        _node.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task A_failed_URL_is_a_loss_until_it_is_accepted()
    {
        await using var site = await StartShopAsync();
        await ExpectAsync(ExitCode.Success, "crawl", site.Root, "--extract-on=/p/", "--extract=name=h1", "--detach");

        await ExpectAsync(ExitCode.Incomplete, "crawl", "show", "1", "--watch");
        var items = await ExpectAsync(ExitCode.Incomplete, "results", "1", "--items");
        Assert.Contains("tea", Assert.Single(items.OutputLines), StringComparison.Ordinal);
        Assert.Contains("--accept-status 403 accepts such answers; --accept-loss 1 accepts", items.Error, StringComparison.Ordinal);
        await ExpectAsync(ExitCode.Incomplete, "results", "1", "--format=csv", "--status=200");

        // The second export finds nothing new, and the files still lack rows.
        await ExpectAsync(ExitCode.Incomplete, "results", "1", "--items", "--output", _folder.File("items"));
        await ExpectAsync(ExitCode.Incomplete, "results", "1", "--items", "--output", _folder.File("items"));

        foreach (var advice in new[] { "--accept-status=403", "--accept-loss=1" })
        {
            await ExpectAsync(ExitCode.Success, "crawl", "show", "1", "--watch", advice);
            await ExpectAsync(ExitCode.Success, "results", "1", "--items", advice);
            await ExpectAsync(ExitCode.Usage, "results", "1", advice);
        }

        Assert.Equal(4, (await ExpectAsync(ExitCode.Success, "results", "1", "--json")).OutputLines.Count);
    }

    [Theory]
    [InlineData("--extract=name=h1", "--accept-status=403")]
    [InlineData("--extract=name=h1", "--exclude=/coffee")]
    [InlineData("--depth=1", "--no-cookies")]
    public async Task The_options_of_the_crawl_still_count(params string[] options)
    {
        await using var site = await StartShopAsync();
        await ExpectAsync(ExitCode.Success, ["crawl", site.Root, .. options, "--detach"]);

        await ExpectAsync(ExitCode.Success, "results", "1", "--format=csv", "--follow");
        await ExpectAsync(ExitCode.Success, "crawl", "show", "1", "--watch");
    }

    [Fact]
    public async Task The_items_of_a_crawl_that_has_not_finished_are_incomplete()
    {
        await using var site = await StartShopAsync();
        await ExpectAsync(ExitCode.Success, "crawl", site.Root, "--extract=name=h1", "--delay=3600000", "--detach");

        Assert.Contains(
            "has not ended",
            (await ExpectAsync(ExitCode.Incomplete, "results", "1", "--items")).Error,
            StringComparison.Ordinal
        );
        await ExpectAsync(ExitCode.Success, "crawl", "cancel", "1");
        Assert.Contains("cancelled", (await ExpectAsync(ExitCode.Incomplete, "results", "1", "--items")).Error, StringComparison.Ordinal);
    }

    private async Task<ScriptedSite> StartShopAsync()
    {
        await _node.StartAsync();
        return await StartAsync(
            static (path, _) =>
                path switch
                {
                    "/" => Links("p/1", "coffee", "gone"),
                    "/coffee" => Results.StatusCode(403),
                    "/p/1" => "<h1>tea</h1>",
                    _ => null,
                }
        );
    }

    private async Task<Ended> ExpectAsync(int code, params string[] command)
    {
        var ended = await Ww.RunAsync([.. command, "--join", _node.Address]);
        Assert.True(ended.Code == code, ended.ToString());
        return ended;
    }
}
