using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Wetware.Cli.Crawling;
using Wetware.Cli.Export;
using Wetware.Cli.Tests.Programs;
using Wetware.Core;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Tests.Crawling;

/// <summary>A run is complete only if its results and its rows show that.</summary>
public sealed class RowAuditTests : IDisposable
{
    private const string Site = "http://shop.example";
    private static readonly CrawlRequest s_request = new([Site])
    {
        Extract = new() { Fields = [new("name", "h1"), new("price", ".price")], Pages = ["/p/"] },
    };
    private readonly Folder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Only_a_status_that_says_gone_or_that_the_user_accepts_loses_no_URL()
    {
        var missing = new MissingRows(s_request with { AcceptedStatuses = [418] });
        Assert.Equal([404, 410, 418], Enumerable.Range(300, 700).Where(status => !missing.Judge(Failure(1, status))!.IsLost));
    }

    [Theory]
    [InlineData("TLS failed", PageOutcome.Failed, true)]
    [InlineData("redirects in a circle", PageOutcome.Failed, true)]
    [InlineData("too many redirects", PageOutcome.Refused, true)]
    [InlineData("the sitemap breaks off; only its start was read", PageOutcome.Failed, true)]
    [InlineData("a reason of a later release", PageOutcome.Failed, true)]
    [InlineData("robots.txt forbids it", PageOutcome.Refused, false)]
    [InlineData("language not wanted", PageOutcome.Refused, false)]
    public void An_error_loses_its_URL_unless_it_is_a_rule(string error, PageOutcome outcome, bool isLost) =>
        Assert.Equal(isLost, new MissingRows(s_request).Judge(Failure(1, 200) with { Error = error, Outcome = outcome })!.IsLost);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_redirect_away_from_the_rows_is_a_loss_only_if_it_is_temporary(bool isTemporary)
    {
        var item = Product(1) with { FinalUrl = Site + "/wait", Items = [], IsRedirectTemporary = isTemporary };
        Assert.Equal(isTemporary, new MissingRows(s_request).Judge(item)!.IsLost);
    }

    [Theory]
    [InlineData(0, 2)]
    [InlineData(3, 0)]
    public void A_temporary_redirect_to_a_page_without_values_and_links_is_a_loss(uint links, ulong lost)
    {
        var first = Product(0) with { Url = Site + "/a", FinalUrl = Site + "/wait", Items = [], IsRedirectTemporary = true, Links = links };
        var second = first with { Url = Site + "/b", Outcome = PageOutcome.Refused, Error = "redirected to a known URL", Links = 0 };
        Assert.Equal(lost, Audit([second, first], new()).Lost);
    }

    [Fact]
    public void A_guessed_sitemap_need_not_exist_but_its_host_must_be_up()
    {
        var missing = new MissingRows(s_request);
        Assert.False(missing.Judge(Failure(1, 403) with { IsGuess = true })!.IsLost);
        Assert.True(missing.Judge(Failure(1, 503) with { IsGuess = true })!.IsLost);
    }

    [Theory]
    [InlineData("0", false)]
    [InlineData("1", false)]
    [InlineData("2", true)]
    [InlineData("4.9%", false)]
    [InlineData(" 5 %", true)]
    public void A_count_or_a_share_of_losses_is_accepted(string text, bool isPassed) =>
        Assert.Equal(
            isPassed,
            Audit(Shop(i => i < 2 ? Failure(i, 403) : Product(i)), new() { Loss = Allowance.Parse("--accept-loss", text) }).IsPassed
        );

    [Theory]
    [InlineData("0.5")]
    [InlineData("-1")]
    [InlineData("101%")]
    [InlineData("1,5%")]
    [InlineData("")]
    public void An_unclear_allowance_is_refused(string text) =>
        Assert.Throws<WetwareOptionsException>(() => Allowance.Parse("--accept-loss", text));

    [Fact]
    public void Required_fields_and_a_minimum_of_rows_fail_a_run()
    {
        var shop = Shop(static i => Product(i, price: i == 3 ? " " : "1"));
        Assert.True(Audit(shop, new() { Required = ["name"], RowsMin = 40 }).IsPassed);
        Assert.Equal(1UL, Audit(shop, new() { Required = ["price"] }).Lost);
        Assert.Equal(["the run has 40 rows, and --min-rows is 41"], Audit(shop, new() { RowsMin = 41 }).Faults);
    }

    [Theory]
    [InlineData("gone", "the rows fell from 40 to 30")]
    [InlineData("no price", "the rows with 'price' fell from 40 to 30")]
    [InlineData("same", "the distinct rows fell from 40 to 31")]
    public void A_sharp_fall_fails_a_run_until_it_is_accepted(string change, string reason)
    {
        var shop = Shop(i =>
            i >= 10 ? Product(i)
            : change == "gone" ? Failure(i, 404)
            : change == "same" ? Product(i, name: "Denied")
            : Product(i, price: null)
        );
        foreach (var format in (ResultFormat[])[ResultFormat.Csv, ResultFormat.Jsonl])
        {
            Assert.Contains(reason, Assert.Single(Audit(shop, new(), Earlier(format)).Faults), StringComparison.Ordinal);
            Assert.True(Audit(shop, new() { Drop = new(25, IsPercent: true) }, Earlier(format)).IsPassed);
        }
    }

    [Fact]
    public void The_usual_changes_of_a_shop_pass()
    {
        var shop = Shop(static i => i < 2 ? Failure(i, 404) : Product(i, price: i < 5 ? null : "=2\n\n\"net\""));
        Assert.True(Audit(shop[..^3], new(), Earlier(ResultFormat.Csv)).IsPassed);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("One moment")]
    public void One_page_that_has_lost_its_values_is_lost(string? name) =>
        Assert.Equal(1UL, Audit(Shop(i => i == 7 ? Product(i, name, null) : Product(i)), new(), Earlier(ResultFormat.Csv)).Lost);

    [Theory]
    [InlineData(40, 0)]
    [InlineData(38, 1)]
    public void A_page_without_links_is_lost_if_earlier_rows_are_not_reached(int reached, ulong lost)
    {
        var list = Product(0) with { Url = Site + "/list", FinalUrl = Site + "/list", Items = [] };
        Assert.Equal(lost, Audit([list, .. Shop(static i => Product(i))[..reached]], new(), Earlier(ResultFormat.Jsonl)).Lost);
    }

    [Theory]
    [InlineData("\uFEFFurl,name\r\nu,\"a\r\n\r\nb\"\r\n\r\nv,\r\n", 2)]
    [InlineData("\"name\";\"url\"\na;u", 1)]
    [InlineData("yesterday", -1)]
    public async Task An_earlier_file_is_read_as_a_spreadsheet_leaves_it(string text, int rows)
    {
        await File.WriteAllTextAsync(_folder.File("old"), text);
        Assert.Equal(rows, (int?)EarlierRows.Read(_folder.File("old"), ResultFormat.Csv, ["name"])?.Totals.Rows ?? -1);
    }

    [Fact]
    public void The_summary_counts_each_field_and_names_empty_rows()
    {
        var counts = new FieldCounts();
        Array.ForEach([Product(1), Product(2, price: null), Product(3, name: "", price: null)], counts.Take);
        Assert.Equal(
            ["2  of 3 rows have 'name'", "1  of 3 rows have 'price'", "1  of 3 rows have no value at all, as on:", Site + "/p/3"],
            counts.Lines.Select(static line => line.Trim())
        );
    }

    private static PageItem[] Shop(Func<int, PageItem> page) => [.. Enumerable.Range(0, 40).Select(page)];

    private static PageItem Product(int number, string? name = "#", string? price = "4.50")
    {
        var json = new JsonObject { ["name"] = name == "#" ? $"'{number}', \"x\"" : name, ["price"] = price }.ToJsonString();
        return Failure(number, 200) with
        {
            Outcome = PageOutcome.Page,
            Error = "",
            ContentType = "text/html",
            ContentHash = SHA256.HashData(Encoding.UTF8.GetBytes(json + number)),
            Items = [json],
        };
    }

    private static PageItem Failure(int number, int status) =>
        new()
        {
            Url = $"{Site}/p/{number}",
            FinalUrl = $"{Site}/p/{number}",
            Depth = 1,
            Outcome = PageOutcome.Failed,
            Status = status,
            Error = $"status {status}",
        };

    private static RowAudit Audit(PageItem[] results, RowRules rules, EarlierRows? earlier = null)
    {
        var audit = new RowAudit(
            new(s_request, "items.csv", ResultFormat.Csv, CsvMode.Safe, null, IsRetry: false) { Rules = rules },
            earlier
        );
        Array.ForEach(results, item => audit.Take(item, isLoginLost: false));
        audit.Finish();
        return audit;
    }

    private EarlierRows Earlier(ResultFormat format)
    {
        var writer = new ResultWriter(format, CsvMode.Excel, s_request.Extract.Names, isItems: true);
        File.WriteAllText(
            _folder.File("old"),
            writer.Header + string.Concat(Shop(static i => Product(i)).Select(item => writer.Of(0, item)))
        );
        return EarlierRows.Read(_folder.File("old"), format, s_request.Extract.Names)!;
    }
}
