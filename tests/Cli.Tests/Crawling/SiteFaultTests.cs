using System.Globalization;
using Wetware.Cli.Tests.Programs;
using Wetware.Testing;
using static Wetware.Cli.Tests.Crawling.FaultyShop;

namespace Wetware.Cli.Tests.Crawling;

/// <summary>
/// A site goes through generated outages, walls, redirects and cut responses. Each run gives the rows of a clean run, or fails and keeps
/// the earlier file. After the site has healed, one retry gives the clean rows.
/// </summary>
[Long]
public sealed class SiteFaultTests
{
    private static readonly int[] s_statuses = [400, 401, 403, 405, 406, 409, 418, 423, 429, 451, 500, 501, 503, 507, 525, 530, 999];

    // A 429 pauses the whole host, so the backoffs of such URLs add up, while those of other failures overlap. The six attempts of one URL
    // pause it for up to 0.5 + 1 + 2 + 4 + 8 + 16 s.
    private static readonly TimeSpan s_hostPausePerUrl = TimeSpan.FromSeconds(31.5);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_run_gives_the_clean_rows_or_fails_and_keeps_any_earlier_file_and_a_retry_heals_it(bool hasEarlier)
    {
        var (seed, kinds) = (Property.Seed(), Enum.GetValues<Fault>());
        var cases = int.Parse(Environment.GetEnvironmentVariable("WW_CASES") ?? $"{kinds.Length + 3}", CultureInfo.InvariantCulture);

        // Most of a case is waiting for the attempts of its URLs.
        await Parallel.ForAsync(0, cases, new ParallelOptions { MaxDegreeOfParallelism = 4 }, async (number, _) =>
        {
            // The first cases have one kind of fault each, so that the detection of another fault cannot hide a missed one.
            var faults = Generate(new Random(unchecked((int)seed + number)), number < kinds.Length ? [kinds[number]] : kinds);
            if (await FindViolationAsync(faults, hasEarlier) is not { } violation)
            {
                return;
            }

            foreach (var path in faults.Keys.Take(8).ToList())
            {
                var fewer = faults.Where(one => one.Key != path).ToDictionary();
                if (await FindViolationAsync(fewer, hasEarlier) is { } smaller)
                {
                    (faults, violation) = (fewer, smaller);
                }
            }

            Assert.Fail($"WW_SEED={seed}, case {number}: {string.Join(", ", faults)}\n{violation}");
        });
    }

    /// <summary>A few pages anywhere, or a ban from some product on.</summary>
    private static Dictionary<string, (Fault, int)> Generate(Random random, Fault[] kinds)
    {
        var paths =
            random.Next(4) == 0
                ? Paths.TakeLast(random.Next(1, Products))
                : Enumerable
                    .Range(0, random.Next(1, 4))
                    .Select(_ => Paths[random.Next(random.Next(2) == 0 ? Paths.Count - Products : Paths.Count)]);
        return paths
            .Distinct()
            .ToDictionary(static path => path, _ => (kinds[random.Next(kinds.Length)], s_statuses[random.Next(s_statuses.Length)]));
    }

    private static async Task<string?> FindViolationAsync(Dictionary<string, (Fault, int)> faults, bool hasEarlier)
    {
        using var folder = new Folder();
        var (shop, csv) = (new FaultyShop { Faults = faults, HasNavigation = !hasEarlier }, folder.File("items.csv"));
        await using var site = await ScriptedSite.StartAsync(shop.Answer);
        string[] clean = ["url,name,price", .. Enumerable.Range(0, Products).Select(i => $"{site.Root}/p/{i},Item {i},{i}.50")];

        // The earlier file has different line endings than a run writes, so the test can tell whether it was replaced.
        var earlier = string.Join('\n', clean);
        await (hasEarlier ? File.WriteAllTextAsync(csv, earlier) : Task.CompletedTask);
        string[] command =
        [
            "crawl",
            site.Root + "/list/0",
            site.Root + "/sitemap.xml",
            "--extract-on=/p/",
            "--extract=name=h1",
            "--extract=price=.price",
            "--host-wait=0",
            "--out",
            csv,
        ];

        var pauses = s_hostPausePerUrl * faults.Values.Count(static fault => fault is (Fault.Status, 429));
        var ended = await Ww.RunAsync(pauses, [.. command, "--data", folder.File("first")]);
        if (ended.Code == ExitCode.Success)
        {
            return IsClean() ? null : $"it succeeded with other rows: {ended}";
        }

        if (hasEarlier && await File.ReadAllTextAsync(csv) != earlier)
        {
            return $"it failed, and changed the earlier file: {ended}";
        }

        shop.Faults = new Dictionary<string, (Fault, int)>();
        var retried = await Ww.RunAsync([.. command, "--data", folder.File("second"), "--retry"]);
        return retried.Code == ExitCode.Success && IsClean() && await File.ReadAllTextAsync(csv) != earlier
            ? null
            : $"the retry has not given the clean rows: {ended}\n{retried}";

        bool IsClean() => File.ReadAllLines(csv).Order(StringComparer.Ordinal).SequenceEqual(clean.Order(StringComparer.Ordinal));
    }
}
