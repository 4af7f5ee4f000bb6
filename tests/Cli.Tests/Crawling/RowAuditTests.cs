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
        Assert.Equal(lost, Audit([second, first, Product(1)], new()).Lost);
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
    public void A_fall_fails_a_run_until_it_is_accepted(string change, string reason)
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
            Assert.False(Audit(shop, new() { Drop = new(10, IsPercent: true) }, Earlier(format)).IsPassed);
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
    [InlineData("/list", 40, 0)]
    [InlineData("/list", 38, 1)]
    [InlineData("/sizes", 38, 0)]
    public void A_page_without_links_is_lost_if_it_has_led_to_rows_and_some_are_not_reached(string path, int reached, ulong lost)
    {
        var list = Alias(Product(0), "/list") with { Items = [] };
        Audit([list, Product(39) with { Referrer = list.Url }], new()).Indexes.Write(_folder.File("old"));
        Assert.Equal(lost, Audit([Alias(list, path), .. Shop(static i => Product(i))[..reached]], new(), Earlier(ResultFormat.Jsonl)).Lost);
    }

    [Theory]
    [InlineData("/p/new", 403, 1)]
    [InlineData("/coffee", 403, 1)]
    [InlineData("/c/mugs?page=0", 400, 1)]
    [InlineData("/cart", 500, 1)]
    [InlineData("/p/1/review", 401, 1)]
    [InlineData("/coffee", 404, 0)]
    [InlineData("/coffee", 410, 0)]
    public void Each_failure_is_a_loss_unless_its_URL_is_gone(string path, int status, ulong lost)
    {
        var list = Alias(Product(0), "/c/mugs") with { Items = [], Links = 40 };
        PageItem[] all = [list, Alias(Failure(0, status), path) with { Referrer = Site + "/" }, .. ListedOn(list)];
        Assert.Equal(lost, Audit(all, new()).Lost);
        Assert.Equal(
            lost,
            (ulong)Audit(all, new()).Notes.Count(note => note.Contains($"--accept-status {status} ", StringComparison.Ordinal))
        );

        // That an earlier run has found no rows behind it proves nothing about this one.
        Audit([list, .. ListedOn(list)], new()).Indexes.Write(_folder.File("old"));
        Assert.Equal(lost, Audit(all, new(), Earlier(ResultFormat.Csv)).Lost);
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(2, 1)]
    [InlineData(3, 0)]
    public void An_empty_page_of_a_list_is_lost_if_it_is_linked_and_hides_the_later_ones(int linked, ulong lost)
    {
        var first = Alias(Product(0), "/list?page=1") with { Items = [], Links = 45, Title = "Products" };
        var second = Alias(first, "/list?page=2") with { Referrer = first.Url };
        var third = Alias(first, "/list?page=3") with { Referrer = second.Url };
        Audit([first, second, third, .. ListedOn(first)[..25], .. ListedOn(second)[25..35], .. ListedOn(third)[35..]], new())
            .Indexes.Write(_folder.File("old"));
        PageItem[] lists = [first, second with { Links = 20 }, third with { Links = 20 }];
        Assert.Equal(lost, Audit([.. lists[..linked], .. ListedOn(first)[..25]], new(), Earlier(ResultFormat.Csv)).Lost);
    }

    [Theory]
    [InlineData("/p/26", 0)]
    [InlineData("/p/900", 0)]
    [InlineData("/contact", 1)]
    public void The_last_page_of_a_shorter_list_is_not_lost_if_it_links_to_a_product_that_is_gone(string linked, ulong lost)
    {
        var first = Alias(Product(0), "/list?page=1") with { Items = [], Links = 45, Title = "Products" };
        var second = Alias(first, "/list?page=2") with { Referrer = first.Url };
        var third = Alias(first, "/list?page=3") with { Referrer = second.Url };
        Audit([first, second, third, .. ListedOn(first)[..25], .. ListedOn(second)[25..35], .. ListedOn(third)[35..]], new())
            .Indexes.Write(_folder.File("old"));
        var gone = Alias(Failure(0, 404), linked) with { Referrer = second.Url };
        Assert.Equal(
            lost,
            Audit([first, second with { Links = 21 }, gone, .. ListedOn(first)[..25]], new(), Earlier(ResultFormat.Csv)).Lost
        );
    }

    [Theory]
    [InlineData("Slow down", 20, 30, 1)]
    [InlineData("Not found", 20, 30, 1)]
    [InlineData("Slow down", 20, 40, 0)]
    [InlineData("Teas (0)", 20, 30, 0)]
    [InlineData("Fine teas", 29, 39, 0)]
    public void A_list_with_a_new_title_and_only_navigation_is_lost_if_rows_are_not_reached(
        string title,
        uint links,
        int reached,
        ulong lost
    )
    {
        var mugs = Alias(Product(0), "/c/mugs") with { Items = [], Links = 50 };
        var teas = Alias(mugs, "/c/teas") with { Links = 30, Title = "Teas (10)" };
        Audit([mugs, teas, .. ListedOn(mugs)[..30], .. ListedOn(teas)[30..]], new()).Indexes.Write(_folder.File("old"));
        PageItem[] all = [mugs, teas with { Links = links, Title = title }, .. ListedOn(mugs)[..reached]];
        Assert.Equal(lost, Audit(all, new(), Earlier(ResultFormat.Csv)).Lost);
    }

    [Theory]
    [InlineData("Sorry", 1)]
    [InlineData("Sorry", 6)]
    [InlineData("Access denied", 1)]
    [InlineData("Not found", 1)]
    [InlineData("No longer available", 6)]
    public void A_page_that_has_lost_its_values_is_lost_whatever_its_title_says(string title, int count)
    {
        var shop = Shop(i => (i < count ? Product(i, title, null) with { Title = title } : Product(i)) with { Links = 20 });
        Assert.Equal((ulong)count, Audit(shop, new(), Earlier(ResultFormat.Csv)).Lost);
        Assert.True(Audit(shop, new() { Loss = new(count, IsPercent: false) }, Earlier(ResultFormat.Csv)).IsPassed);
    }

    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 1)]
    public void Strict_makes_a_loss_of_a_page_that_an_accepted_drop_only_warns_of(bool isStrict, ulong lost)
    {
        var shop = Shop(static i => (i == 0 ? Product(i, "Sorry", null) : Product(i)) with { Links = 20 });
        Assert.Equal(lost, Audit(shop, new() { Drop = new(20, IsPercent: true), IsStrict = isStrict }, Earlier(ResultFormat.Csv)).Lost);
    }

    [Theory]
    [InlineData(2u, 1u, false, false)]
    [InlineData(2u, 1u, true, true)]
    [InlineData(2u, 2u, false, true)]
    [InlineData(1u, 2u, true, false)]
    [InlineData(uint.MaxValue, 2u, true, false)]
    public void A_depth_that_could_miss_pages_is_refused(uint depth, uint partitions, bool hasScores, bool isRefused)
    {
        var request = s_request with { DepthMax = depth, Partitions = partitions, Scores = hasScores ? ["/p/=7"] : [] };
        Assert.Equal(isRefused, Host.Services.Crawling.CrawlRequests.Reject(request) is not null);
    }

    [Fact]
    public void A_first_run_fails_if_no_URL_matches_the_pages_to_extract_from()
    {
        var list = Alias(Product(0), "/products") with { Items = [] };
        Assert.Equal(["no URL matches --extract-on"], Audit([list], new()).Faults);
        Assert.Empty(Audit([list, Product(1)], new()).Faults);
    }

    [Fact]
    public void A_collapse_fails_with_the_narrowest_advice() =>
        Assert.Equal(
            ["against the earlier file, the rows fell from 40 to 10 (--accept-drop 75% accepts this run)"],
            Audit(Shop(static i => Product(i))[..10], new(), Earlier(ResultFormat.Csv)).Faults
        );

    [Fact]
    public void No_accepted_drop_lets_walls_replace_rows()
    {
        var shop = Shop(static i => i < 30 ? Product(i, "Access denied", null) : Product(i) with { Links = 20 });
        Assert.Equal(30UL, Audit(shop, new() { Drop = new(100, IsPercent: true) }, Earlier(ResultFormat.Csv)).Lost);
    }

    [Theory]
    [InlineData(null, 1)]
    [InlineData("Access denied", 1)]
    [InlineData(null, 30)]
    [InlineData("Access denied", 30)]
    [InlineData(null, 39)]
    [InlineData("Access denied", 39)]
    public void A_first_run_loses_the_pages_that_lack_the_navigation_and_the_values_of_their_siblings(string? name, int walls)
    {
        var shop = Shop(i => i < walls ? Product(i, name, null) : Product(i) with { Links = 20 });
        Assert.Equal((ulong)walls, Audit(shop, new()).Lost);
        Assert.True(Audit(shop, new() { Drop = new(100, IsPercent: true) }).IsPassed);
    }

    [Theory]
    [InlineData(null, 0)]
    [InlineData(null, 20)]
    [InlineData("Too many requests", 0)]
    [InlineData("Too many requests", 20)]
    public void A_first_run_loses_the_pages_that_share_one_answer_with_fewer_values(string? name, uint links)
    {
        var wall = Product(0, name, null);
        Assert.Equal(3UL, Audit(Shop(i => (i < 3 ? Alias(wall, $"/p/{i}") : Product(i)) with { Links = links }), new()).Lost);
    }

    [Fact]
    public void A_first_run_loses_a_wall_that_has_all_fields_if_it_repeats_among_real_pages()
    {
        var shop = Shop(static i => i < 5 ? Product(i, "Wait", "0") : Product(i) with { Links = 20, Length = 9000 });
        Assert.Equal(5UL, Audit(shop, new()).Lost);
    }

    [Theory]
    [InlineData("/list/10", true, 1UL)]
    [InlineData("/list/10", false, 0UL)]
    [InlineData("/list/chat", true, 0UL)]
    [InlineData("/out/10", true, 0UL)]
    public void A_first_run_loses_a_page_of_a_list_that_is_sent_to_another_site_for_now(string path, bool isTemporary, ulong lost)
    {
        var list = Alias(Product(0), "/list/9") with { Items = [], Links = 9 };
        var away = Alias(Failure(0, 307), path) with
        {
            Outcome = PageOutcome.Refused,
            Error = "redirected out of scope",
            FinalUrl = "http://queue.example/",
            IsRedirectTemporary = isTemporary,
        };
        Assert.Equal(lost, Audit([away, list, .. ListedOn(list)], new()).Lost);
    }

    [Fact]
    public void A_first_run_loses_a_list_without_links_and_a_start_page_that_gives_nothing()
    {
        var (list, shop) = (Product(0) with { Items = [] }, ListedOn(Alias(Product(0), "/list/1")));
        Assert.Equal(1UL, Audit([Alias(list, "/list/1") with { Links = 9 }, Alias(list, "/list/2"), .. shop], new()).Lost);
        Assert.Equal(1UL, Audit([Alias(list, "/") with { Depth = 0 }], new()).Lost);
        Assert.True(Audit([Alias(list, "/") with { Links = 9 }, Alias(list, "/about"), .. shop], new()).IsPassed);
    }

    [Fact]
    public void Pages_that_only_lack_values_are_no_walls()
    {
        var (shop, mug) = (Shop(static i => Product(i) with { Links = 20 }), Product(0, price: null) with { Links = 20 });
        Assert.True(
            Audit(Shop(static i => (i < 9 ? Product(i, null, null) : Product(i)) with { Links = 20, Title = $"{i}" }), new()).IsPassed
        );
        Assert.True(Audit(Shop(static i => i < 2 ? Product(i, null, null) : Product(i, price: i < 20 ? null : "1")), new()).IsPassed);
        Assert.True(Audit(Shop(static i => i < 39 ? Product(i, price: null) : Product(i) with { Links = 20 }), new()).IsPassed);
        Assert.True(Audit([Product(50, null, null) with { LastModified = "Mon, 01 Jan 2024 00:00:00 GMT" }, .. shop], new()).IsPassed);
        Assert.True(Audit([Alias(mug, "/p/mug"), Alias(mug, "/p/sale/mug"), Alias(mug, "/p/mug?colour=red"), .. shop], new()).IsPassed);
    }

    [Theory]
    [InlineData("/p/1", "trap: a calendar", true)]
    [InlineData("/calendar/1", "trap: a calendar", false)]
    [InlineData("/p/1", "trap: nearly the same as another page", false)]
    public void A_suspected_trap_is_lost_if_the_user_wants_its_row(string path, string error, bool isLost) =>
        Assert.Equal(
            isLost,
            new MissingRows(s_request).Judge(Alias(Failure(1, 0), path) with { Error = error, Outcome = PageOutcome.Refused })!.IsLost
        );

    [Theory]
    [InlineData("wall", 38, 1)]
    [InlineData("wall", 40, 0)]
    [InlineData("redirect", 38, 1)]
    [InlineData("redirect", 40, 0)]
    [InlineData("short list", 38, 0)]
    public void A_list_that_leads_only_back_is_lost_if_earlier_rows_are_not_reached(string kind, int reached, ulong lost)
    {
        var first = Alias(Product(0), "/list/1") with { Items = [], Links = 30 };
        var second = Alias(first, "/list/2") with { Links = 1 };
        var known = second with { FinalUrl = first.Url, Links = 0, Outcome = PageOutcome.Refused, Error = "redirected to a known URL" };
        second = kind == "redirect" ? known with { IsRedirectTemporary = true } : second;
        var shop = Shop(i => Product(i) with { Referrer = kind == "short list" && i == 0 ? second.Url : first.Url });
        Assert.Equal(lost, Audit([first, second, .. shop[..reached]], new(), Earlier(ResultFormat.Csv)).Lost);
    }

    [Fact]
    public void Pages_that_trade_all_their_values_for_one_heading_are_lost() =>
        Assert.Equal(
            4UL,
            Audit(Shop(static i => i < 4 ? Product(i, "Denied", $"#{i}") : Product(i)), new(), Earlier(ResultFormat.Csv)).Lost
        );

    [Fact]
    public void A_page_with_the_body_of_an_unchanged_one_is_lost() =>
        Assert.Equal(1UL, Audit(Shop(static i => Alias(Product(i == 3 ? 0 : i), $"/p/{i}")), new(), Earlier(ResultFormat.Csv)).Lost);

    [Fact]
    public void A_field_whose_values_all_become_one_fails_a_run()
    {
        var (before, now) = (new RowTotals(["name", "price"]), new RowTotals(["name", "price"]));
        for (var i = 0; i < 20; i++)
        {
            before.Add(new([$"{i}", $"{i}.50"]));
            now.Add(new([$"{i}", "Log in"]));
        }

        Assert.Equal("the distinct values of 'price' fell from 20 to 1", now.FallFrom(before, DropLimit.Usual));
    }

    [Theory]
    [InlineData("/", true)]
    [InlineData("/maps/3.xml.gz", false)]
    public void A_sitemap_that_is_redirected_for_now_to_a_page_is_lost(string target, bool isLost)
    {
        var item = Failure(1, 302) with { Url = Site + "/3.xml", FinalUrl = Site + target, IsRedirectTemporary = true };
        item = item with { Outcome = PageOutcome.Refused, Error = "redirected to a known URL" };
        Assert.Equal(isLost, new MissingRows(s_request).Judge(item)!.IsLost);
    }

    [Fact]
    public void Rows_without_any_value_fail_a_run() => Assert.Single(Audit([Product(1, null, null) with { Links = 9 }], new()).Faults);

    [Fact]
    public void A_row_that_an_error_has_left_empty_is_lost() =>
        Assert.Equal(1UL, Audit([Product(1, null, null) with { Links = 9, ExtractError = "the JSON is not valid" }], new()).Lost);

    [Theory]
    [InlineData("\uFEFFurl,name\r\nhttp://u,\"a\r\n\r\nb\"\r\n\r\nhttp://v,\r\n", 2)]
    [InlineData("\"name\";\"url\"\na;http://u", 1)]
    [InlineData("Prices\n\nURL,Name\nhttp://u,a\n \n---,---\nTotal,1", 1)]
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

    private static PageItem[] ListedOn(PageItem list) => Shop(i => Product(i) with { Links = 20, Referrer = list.Url });

    private static PageItem Alias(PageItem page, string path) => page with { Url = Site + path, FinalUrl = Site + path };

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
            earlier,
            bodies: null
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
