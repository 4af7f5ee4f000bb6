using System.Text;
using Wetware.Protocol.Crawls;
using Wetware.Protocol.Queues;

namespace Wetware.Crawler.Tests;

/// <summary>Retries, rules, traps, and the commands for a visit, as pure functions.</summary>
public class PolicyTests
{
    private static readonly CrawlRequest Plain = new([]);

    [Fact]
    public void Pauses_double_up_to_their_limit_and_heed_the_server_within_it()
    {
        var policy = new RetryPolicy(AttemptsMax: 30, PauseMilliseconds: 100, PauseMillisecondsMax: 5000);
        for (var attempt = 1u; attempt < 30; attempt++)
        {
            Assert.True(policy.ShouldRetry(Failed(503), attempt, Url("/x"), out var delay));
            var full = Math.Min(100UL << (int)Math.Min(attempt - 1, 20), 5000);
            Assert.InRange(delay, full * 3 / 4, full);
        }

        Assert.False(policy.ShouldRetry(Failed(503), 30, Url("/x"), out _));
        Assert.True(policy.ShouldRetry(Failed(429) with { RetryAfterMilliseconds = 3000 }, 1, Url("/x"), out var asked));
        Assert.Equal(3000u, asked);
        Assert.True(policy.ShouldRetry(Failed(429) with { RetryAfterMilliseconds = ulong.MaxValue }, 1, Url("/x"), out asked));
        Assert.Equal(5000u, asked);
    }

    [Theory]
    [InlineData(FetchProblem.None, 500, true)]
    [InlineData(FetchProblem.None, 429, true)]
    [InlineData(FetchProblem.None, 404, false)]
    [InlineData(FetchProblem.None, 501, false)]
    [InlineData(FetchProblem.None, 200, false)]
    [InlineData(FetchProblem.Timeout, 0, true)]
    [InlineData(FetchProblem.RobotsDisallow, 0, false)]
    [InlineData(FetchProblem.TooLarge, 200, false)]
    [InlineData(FetchProblem.TlsFailed, 0, false)]
    public void Only_temporary_failures_are_retried(FetchProblem problem, int status, bool again) =>
        Assert.Equal(again, RetryPolicy.Default.ShouldRetry(Failed(status) with { Problem = problem }, 1, Url("/x"), out _));

    [Fact]
    public void A_page_becomes_one_transaction()
    {
        var visit = Page("<title>t</title><a href=b><a href=b#x><a href=http://else.example/><a href=page>");
        var operations = Decide(Plain with { Scores = ["/b=6"] }, visit).Command.Operations;
        Assert.Equal([OperationKind.Pace, OperationKind.Ack, OperationKind.Enqueue, OperationKind.Enqueue], operations.Select(o => o.Kind));
        Assert.True(CrawlCodec.TryDecodeTask(operations[2].Payload, out var found));
        Assert.Equal((Url("/b"), 3u, Url("/page").Text, 6), (found.Url, found.Depth, found.Referrer, operations[2].Priority));
        Assert.True(PageItemCodec.TryDecode(operations[3].Payload, out var item));
        Assert.Equal(("t", 1u, 2u, "r", PageOutcome.Page), (item.Title, item.Links, item.Depth, item.Referrer, item.Outcome));

        // The page is at the maximum depth, so it gets a result, but its links are not followed.
        Assert.Equal(0u, Decide(Plain with { DepthMax = 2 }, visit).Item!.Links);
    }

    [Theory]
    [InlineData(429, 5000, 5000)]
    [InlineData(503, 5000, 5000)]
    [InlineData(503, ulong.MaxValue, CrawlLimits.WaitMillisecondsMax)]
    [InlineData(500, 0, 0)]
    public void A_temporary_failure_returns_the_url_and_an_overloaded_host_rests(int status, ulong asked, uint rest)
    {
        var operations = Decide(Plain, Failed(status) with { RetryAfterMilliseconds = asked }).Command.Operations;
        Assert.Equal(
            (rest > 0 ? 3 : 2, rest, OperationKind.Nack),
            (operations.Count, operations[0].NewPace!.RestMilliseconds, operations[1].Kind)
        );
    }

    [Theory]
    [InlineData(1u, 500u)]
    [InlineData(3u, 2000u)]
    [InlineData(6u, 16_000u)]
    public void A_429_without_a_time_pauses_the_host_for_the_backoff_whatever_the_host_wait(uint attempts, uint backoff)
    {
        var pace = Decide(Plain with { HostWait = TimeSpan.Zero }, Failed(429), attempts).Command.Operations[0].NewPace!;
        Assert.InRange(pace.RestMilliseconds, backoff * 3 / 4, backoff);
        Assert.Equal(1u, pace.LeasesMax);
    }

    [Theory]
    [InlineData(10, 100)]
    [InlineData(200, 600)]
    [InlineData(30_000, CrawlLimits.AdaptiveMillisecondsMax)]
    public void The_delay_follows_the_response_time(uint elapsed, uint delay)
    {
        var request = Plain with { Delay = TimeSpan.FromMilliseconds(100), DelayFactor = 3 };
        Assert.Equal(
            delay,
            Decide(request, Page("") with { ElapsedMilliseconds = elapsed }).Command.Operations[0].NewPace!.DelayMilliseconds
        );
    }

    [Theory]
    [InlineData(1, 10_000)]
    [InlineData(4000, 700)]
    public void The_links_of_a_large_page_take_several_commands(int characters, int links)
    {
        var decision = Decide(
            Plain,
            Page(string.Concat(Enumerable.Range(0, links).Select(i => $"<a href={i}{new string('x', characters)}>")))
        );
        Assert.Equal(links + 3, decision.Before.Append(decision.Command).Sum(command => command.Operations.Count));
        foreach (var command in decision.Before.Append(decision.Command))
        {
            var bytes = new System.Buffers.ArrayBufferWriter<byte>();
            QueueCodec.Encode(command, 0, 0, bytes);
            Assert.True(bytes.WrittenCount <= QueueLimits.CommandBytesMax / 2 && command.Operations.Count <= QueueLimits.OperationsMax);
        }
    }

    [Theory]
    [InlineData("/docs/", "/docs/a", "/x/docs/")]
    [InlineData("*.pdf", "/a/b.pdf", "/b.pdf.html")]
    [InlineData("/a*b*b", "/abb", "/ab")]
    [InlineData("*?sort=*", "/l?sort=a", "/lxsort=a")]
    [InlineData("/caf\u00e9", "/caf%C3%A9/1", "/cafe")]
    [InlineData("/caf\u00e9", "/%63af%c3%a9", "/caf%c3%a8")]
    [InlineData("*{a}?n='z'", "/{a}?n='z'", "/a?n=z")]
    [InlineData("*%*", "/%41", "/A")]
    [InlineData("HTTP://Site.example:80/a", "/a", "/A")]
    [InlineData("http://\uff53ite.example/a", "/a", "/b")]
    [InlineData("http://*.EXAMPLE/a*", "/a", "/b")]
    [InlineData("http://site.*/a", "/a", "/b")]
    [InlineData("re:/(a+)+$", "/aaa", "/aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaab")]
    public void Patterns_include_and_exclude(string pattern, string match, string other)
    {
        var (include, exclude) = (Scope(Plain with { Include = [pattern] }), Scope(Plain with { Exclude = [pattern] }));
        Assert.Equal(
            (true, false),
            (include.Judge(Url(match), 1) == LinkVerdict.Follow, include.Judge(Url(other), 1) == LinkVerdict.Follow)
        );
        Assert.Equal(
            (false, true),
            (exclude.Judge(Url(match), 1) == LinkVerdict.Follow, exclude.Judge(Url(other), 1) == LinkVerdict.Follow)
        );
    }

    [Theory]
    [InlineData("https://site.example/", true, true)]
    [InlineData("http://site.example/", true, false)]
    [InlineData("https://a.b.site.example:81/", false, true)]
    [InlineData("https://site.example:82/", false, false)]
    [InlineData("https://oursite.example/", false, false)]
    [InlineData("https://site.example.org/", false, false)]
    public void Hosts_ports_and_schemes_decide(string url, bool usually, bool byRules)
    {
        var scope = Scope(Plain with { Subdomains = true, Ports = [81], Schemes = ["https"] });
        Assert.Equal(
            (usually, byRules),
            (Scope(Plain).Judge(Url(url), 1) == LinkVerdict.Follow, scope.Judge(Url(url), 1) == LinkVerdict.Follow)
        );
    }

    [Fact]
    public void Invalid_rules_are_refused() =>
        Assert.All(
            [
                Plain with
                {
                    Hosts = ["not a host"],
                },
                Plain with
                {
                    Include = ["docs"],
                },
                Plain with
                {
                    Hosts = ["a.example,b.example"],
                },
                Plain with
                {
                    Languages = ["en,de"],
                },
                Plain with
                {
                    Exclude = ["re:("],
                },
                Plain with
                {
                    Exclude = ["re:\u4e00"],
                },
                Plain with
                {
                    Exclude = [@"re:\u4e00"],
                },
                Plain with
                {
                    Exclude = [.. Enumerable.Repeat("re:a", 17)],
                },
                Plain with
                {
                    Exclude = ["re:(?=a)b"],
                },
                Plain with
                {
                    Scores = ["/a=8"],
                },
                Plain with
                {
                    Schemes = ["ftp"],
                },
            ],
            request => Assert.Throws<FormatException>(() => Scope(request))
        );

    [Theory]
    [InlineData("en-GB", 1)]
    [InlineData("", 1)]
    [InlineData("enm", 0)]
    public void Pages_in_other_languages_lead_nowhere(string language, uint links) =>
        Assert.Equal(links, Decide(Plain with { Languages = ["en"] }, Page($"<html lang='{language}'><a href=b>")).Item!.Links);

    [Theory]
    [InlineData("/x/a/b/a/b/a/b/", "/x/a/b/a/b/a/b/a/b/", true)]
    [InlineData("/p?a=1&a=1&a=1", "/p?a=1&a=1&a=1&a=1", true)]
    [InlineData("/cal/2028/12", "/cal/2029/1", true)]
    [InlineData("/c?date=1900-01-01", "/c?date=1899-12-31", true)]
    [InlineData("/c?month=12&year=2028", "/c?month=1&year=2029", true)]
    [InlineData("/a?date=20281231", "/a?date=20290101", true)]
    [InlineData("/events/2028/", "/events/2029/", true)]
    [InlineData("/c?Year=2028", "/c?Year=2030", true)]
    [InlineData("/e?d=31-12-2028", "/e?d=01-01-2029", true)]
    [InlineData("/c?jahr=2028&monat=12", "/c?jahr=2029&monat=1", true)]
    [InlineData("/c/01-1900", "/c/12-1899", true)]
    [InlineData("/c/2028/December", "/c/2029/January", true)]
    [InlineData("/?m=202812", "/?m=202901", true)]
    [InlineData("/c/20281225", "/c/20290101", true)]
    [InlineData("/c?time=1859241600", "/c?time=1861920000", true)]
    [InlineData("/en/de/fr/de/en/fr/en/de/fr/", "/en/de/fr/de/en/fr/en/de/fr/de/", true)]
    [InlineData("/en/de/fr/de/en/fr/en/de/fr/", "/en/de/fr/de/en/fr/en/de/fr/index", false)]
    [InlineData("/a/b/a/c/b/a/c/a/b/", "/a/b/a/c/b/a/c/a/b/c/", false)]
    [InlineData("/?m=202612", "/?m=202701", false)]
    [InlineData("/list/12/2028", "/list/12/2029", false)]
    [InlineData("/item/2861920000", "/item/2862020001", false)]
    [InlineData("/archive/1990/01", "/archive/1989/12", false)]
    [InlineData("/tile?x=1&y=1500", "/tile?x=1&y=1499", false)]
    [InlineData("/", "/f/all/all/all/all", false)]
    [InlineData("/", "/log/log/log/index.html", false)]
    [InlineData("/", "/files/0/0/0/0/0/1.png", false)]
    [InlineData("/cal/2026/12", "/cal/2027/1", false)]
    [InlineData("/archive", "/archive/1969/07", false)]
    [InlineData("/issues/2040", "/issues/2041", false)]
    public void Traps_are_told_from_real_links(string referrer, string url, bool isTrap) =>
        Assert.Equal(isTrap, Traps.Find(new UrlTask(Url(url), 1, Url(referrer).Text), 2026) is not null);

    [Theory]
    [InlineData("/a;jsessionid=0123456789ABCDE#?p=1", true)]
    [InlineData("/a?sid=0123456789abcdef0123456789abcde#&p=1", true)]
    [InlineData("/a?sid=0123456789abcdef&p=#", false)]
    [InlineData("/story?sid=100000000000000000000000000#", false)]
    [InlineData("/talk?session_id=keynote-202#", false)]
    [InlineData("/talks?session_id=#", false)]
    public void Session_ids_are_ignored_only_on_request(string url, bool isSame)
    {
        var (one, other) = (Url(url.Replace('#', '1')), Url(url.Replace('#', '2')));
        Assert.NotEqual(Frontier.KeyOf(Plain, one), Frontier.KeyOf(Plain, other));
        Assert.Equal(isSame, one.Key(UrlNormalization.Sessions) == other.Key(UrlNormalization.Sessions));
    }

    [Fact]
    public void Only_a_page_with_nearly_the_same_text_is_similar()
    {
        var pages = new SimilarPages();
        Assert.All(Enumerable.Range(0, 20), i => Assert.Null(pages.FindOrAdd(Url($"/{i}"), Text(i * 1000))));
        Assert.Null(pages.FindOrAdd(Url("/3"), Text(3000)));
        Assert.Equal(Url("/3").Text, pages.FindOrAdd(Url("/copy"), Text(3001)));

        byte[] script = [.. "<SCRIPT>"u8, .. Text(50_000), .. "</script>"u8];
        Assert.All(Enumerable.Range(0, 20), i => Assert.Null(pages.FindOrAdd(Url($"/s{i}"), [.. script, .. Text(i * 100)[..400]])));

        static byte[] Text(int from) => Encoding.ASCII.GetBytes(string.Join("<br>", Enumerable.Range(from, 2000)));
    }

    [Theory]
    [InlineData("a.example", "a.example.", true, true)]
    [InlineData("a.b.example.co.uk", "example.co.uk:81", false, true)]
    [InlineData("a.co.uk", "b.co.uk", false, false)]
    [InlineData("a.b.ck", "c.b.ck", false, false)]
    [InlineData("a.www.ck", "www.ck", false, true)]
    [InlineData("1.2.3.4", "2.2.3.4", false, false)]
    public void Hosts_share_a_lane_by_name_or_by_domain(string one, string other, bool usually, bool byDomain)
    {
        var plan = new CrawlPlan([new(new(1))], new(2), "", Plain, Scope(Plain), RetryPolicy.Default);
        Assert.Equal((usually, byDomain), (Share(plan), Share(plan with { Request = Plain with { ByDomain = true } })));

        bool Share(CrawlPlan rules) => rules.LaneOf(Url("http://" + one)) == rules.LaneOf(Url("http://" + other));
    }

    [Theory]
    [InlineData("<a rel=ugc,nofollow href=a>", 1)]
    [InlineData("<meta name=robots content=nofollow>", 0)]
    public void Nofollow_stops_a_link_or_all_also_those_of_programs(string html, uint links) =>
        Assert.Equal(
            links,
            Decide(Plain, Page(html) with { Extract = ItemExtract.None with { Links = [new(Url("/b"), null)] } }).Item!.Links
        );

    [Theory]
    [InlineData("<meta name=robots content=noindex>", "", "the page says noindex")]
    [InlineData("<meta name=BOT2 content=noindex>", "", "the page says noindex")]
    [InlineData("<meta name=bots content=noindex>", "t", "")]
    public void Noindex_keeps_title_and_item_out_of_the_result(string html, string text, string error)
    {
        var visit = Page(html + "<title>t</title><a href=b>") with { Extract = new("t", "") };
        var item = Decide(Plain with { Fetch = new() { UserAgent = "bot2/1.0" } }, visit).Item!;
        Assert.Equal((text, text, error, 1u), (item.Title, item.Extracted, item.ExtractError, item.Links));
    }

    [Fact]
    public void A_frame_in_an_attribute_adds_its_links_and_nothing_else()
    {
        const string Inner = "<iframe srcdoc='&amp;lt;a href=c?x&amp;amp;amp;y>'></iframe>";
        var frame = $"<html lang=de><base href=/in/><title>no</title><link rel=canonical href=k>&lt;a href=&quot;b&quot;>{Inner}";
        var page = PageReader.Read(Page($"<iframe srcdoc=\"{frame}\"></iframe><title>t</title><a href=d>"), new());
        Assert.Equal(["/in/k", "/in/b", "/in/c?x&y", "/d"], page.Links.Select(link => link.PathAndQuery.ToString()));
        Assert.Equal(("t", "", ""), (page.Title, page.Language, page.Canonical));
        var deep = Enumerable
            .Range(0, 9)
            .Aggregate("", (html, i) => $"<a href={i}><iframe srcdoc='{System.Net.WebUtility.HtmlEncode(html)}'>");
        Assert.Equal(1 + Limits.FramesMax, PageReader.Read(Page(deep), new()).Links.Count);
    }

    [Fact]
    public void A_meta_element_can_name_the_language() =>
        Assert.Equal("de", Decide(Plain, Page("<meta http-equiv=Content-Language content=de>")).Item!.Language);

    [Theory]
    [InlineData("big5", "8740 8862 A440 8122 FF 87", "\u43F0\u00CA\u0304\u4E00\uFFFD\"\uFFFD\uFFFD")]
    [InlineData("euc-jp", "8FB0A1 A4A2 8EB1 8FB03C", "\u4E02\u3042\uFF71\uFFFD<")]
    public void Supplements_of_encodings_are_decoded(string label, string hex, string text) =>
        Assert.Equal(text, Encodings.WebEncoding.Find(label)!.Decode([.. hex.Split(' ').SelectMany(Convert.FromHexString)]));

    [Fact]
    public void The_hosts_of_a_domain_have_one_partition_and_lanes_of_their_own()
    {
        var plan = new CrawlPlan([new(new(1)), new(new(2)), new(new(3))], new(4), "", Plain, Scope(Plain), RetryPolicy.Default);
        var domains = Enumerable.Range(0, 60).Select(i => (Lane($"a.site{i}.co.uk"), Lane($"b.site{i}.co.uk:81"))).ToArray();
        Assert.All(domains, lanes => Assert.True(lanes.Item1 != lanes.Item2 && plan.UrlsOf(lanes.Item1) == plan.UrlsOf(lanes.Item2)));
        Assert.Equal(3, domains.DistinctBy(lanes => plan.UrlsOf(lanes.Item1)).Count());

        ulong Lane(string host) => CanonicalUrl.TryParse($"http://{host}/", out var url) ? plan.LaneOf(url) : 0;
    }

    private static CrawlScope Scope(CrawlRequest request) => new(request, ["site.example"]);

    private static CrawlDecision Decide(CrawlRequest request, Visit visit, uint attempts = 1) =>
        new CrawlStep(new CrawlPlan([new(new(1))], new(2), "", request, Scope(request), RetryPolicy.Default)).Decide(
            new LeasedUrl(new(new LeaseToken(5, 1), attempts, Deadline: 0, default), new UrlTask(Url("/page"), 2, "r"), Lane: 1),
            visit,
            PageReader.Read(visit, request.Fetch),
            RobotsRules.AllowAll
        );

    private static CanonicalUrl Url(string path)
    {
        Assert.True(CanonicalUrl.TryParse(path.StartsWith('/') ? "http://site.example" + path : path, out var url));
        return url;
    }

    private static Visit Page(string html) => Failed(200) with { ContentType = "text/html", Body = Encoding.ASCII.GetBytes(html) };

    private static Visit Failed(int status) => new() { FinalUrl = Url("/page"), Status = status };
}
