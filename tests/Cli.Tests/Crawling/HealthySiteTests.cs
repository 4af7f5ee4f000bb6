using Wetware.Cli.Tests.Programs;
using Wetware.Testing;

namespace Wetware.Cli.Tests.Crawling;

/// <summary>The counterpart of <see cref="SiteFaultTests"/>: once its usual failures are accepted, a site never fails a nightly scrape.</summary>
[Long]
public sealed class HealthySiteTests
{
    private const int Nights = 30;

    [Fact]
    public async Task Each_night_succeeds_and_has_its_own_rows()
    {
        var seed = Property.Seed();
        string[][] styles =
        [
            ["--extract-on=/p/"],
            [],
            ["--each=.offer"],
        ];
        using var data = new Folder();
        using var node = new WwNode("a", data.FullPath);
        await node.StartAsync(null);
        await Task.WhenAll(styles.Select(ScrapeAsync));

        async Task ScrapeAsync(string[] style, int number)
        {
            using var folder = new Folder();
            var (shop, csv) = (new HealthyShop(new Random(unchecked((int)seed + number))), folder.File("items.csv"));
            await using var site = await ScriptedSite.StartAsync(shop.Answer);
            for (var night = 1; night <= Nights; night++)
            {
                shop.Change();
                var ended = await Ww.RunAsync([
                    "crawl",
                    site.Root,
                    .. style,
                    "--extract=name=b",
                    "--extract=price=.price",
                    "--accept-status=400,401,403,405,501",
                    "--exclude=/language",
                    "--exclude=/review",
                    "--out",
                    csv,
                    "--join",
                    node.Address,
                    "--timeout=60",
                ]);

                Assert.True(ended.Code == ExitCode.Success, $"WW_SEED={seed}, night {night}: {ended}");
                var rows = (await File.ReadAllLinesAsync(csv))
                    .Skip(1)
                    .Select(static row => row.Split(',', 2)[1])
                    .Where(static row => row != ",");
                Assert.Equal(shop.Rows.Order(StringComparer.Ordinal), rows.Order(StringComparer.Ordinal));
            }
        }
    }
}
