using Wetware.Cli.Tests.Programs;
using Wetware.Testing;

namespace Wetware.Cli.Tests.Crawling;

/// <summary>The counterpart of <see cref="SiteFaultTests"/>: once its usual failures are accepted, only a site that shrinks fails a nightly scrape.</summary>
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
                var before = shop.Rows.ToList();
                shop.Change();
                string[] command =
                [
                    "crawl",
                    site.Root,
                    .. style,
                    "--extract=name=b",
                    "--extract=price=.price",
                    "--accept-status=400,401,403,405,501",
                    "--exclude=/language",
                    "--exclude=*/review",
                    "--exclude=/help/returns",
                    "--exclude=/account",
                    $"--accept-loss={shop.Withdrawn}",
                    "--out",
                    csv,
                    "--join",
                    node.Address,
                    "--timeout=60",
                ];
                var ended = await Ww.RunAsync(command);
                if (ended.Error.Split("(--accept-drop ") is [_, var advice])
                {
                    // Either products are gone, or fewer prices differ.
                    Assert.True(shop.Rows.Count() < before.Count || Prices(shop.Rows) < Prices(before), $"WW_SEED={seed}: {ended}");
                    ended = await Ww.RunAsync([.. command, "--accept-drop", advice.Split(' ')[0]]);
                }

                Assert.True(ended.Code == ExitCode.Success, $"WW_SEED={seed}, night {night}: {ended}");
                var rows = (await File.ReadAllLinesAsync(csv))
                    .Skip(1)
                    .Select(static row => row.Split(',', 2)[1])
                    .Where(static row => row != ",");
                Assert.Equal(shop.Rows.Order(StringComparer.Ordinal), rows.Order(StringComparer.Ordinal));
            }
        }
    }

    private static int Prices(IEnumerable<string> rows) => rows.DistinctBy(static row => row.Split(',')[1]).Count();
}
