using System.Text;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Time.Testing;
using Wetware.Crawler.Fetch;
using Wetware.Crawler.Scraping;
using Wetware.Protocol.Crawls;

namespace Wetware.Crawler.Tests;

/// <summary>Selectors, parts of pages and page handlers make items.</summary>
public class ScrapingTests
{
    private const string Shop = """
        <base href=/shop/><h1> Tea &amp;
          cups</h1>
        <div class=item id=a><b>One</b><p class=price>3 <i>EUR</i> net</p><a href='x?y'>more</a></div>
        <div class=item id=b><b>Two</b><script>no</script><br>end</div>
        """;

    private static readonly CanonicalUrl s_url = Samples.Url("http://site.example/dir/page");

    [Theory]
    [InlineData("h1", "Tea & cups")]
    [InlineData("#b", "Two end")]
    [InlineData(".price::text", "3 | net")]
    [InlineData(".price ::text", "3 |EUR| net")]
    [InlineData("div ::attr(href)", "x?y")]
    [InlineData("a::url(href)", "http://site.example/shop/x?y")]
    [InlineData("div::attr('id')", "a|b")]
    [InlineData("i::html", "<i>EUR</i>")]
    [InlineData("i::text, b::text", "One|EUR|Two")]
    [InlineData("body>div+div > b", "Two")]
    [InlineData("h1 ~ div:nth-child(2n + 1) b", "Two")]
    [InlineData("div:has(> a[href='x?y']) b, [id='a, b']", "One")]
    [InlineData("p *::text", "3 |EUR| net")]
    [InlineData("p > ::text", "EUR")]
    [InlineData("p::text, p i::text, .price::text", "3 |EUR| net")]
    [InlineData("#a :not(b)::text", "3 |EUR| net|more")]
    [InlineData("#a::attr(id), #a *::attr(CLASS)", "item|a|price")]
    [InlineData("html:first-child i", "EUR")]
    [InlineData("html:only-child i", "EUR")]
    [InlineData("a:link", "more")]
    [InlineData("b + a, p > b", "")]
    public void A_selector_takes_its_values(string selector, string values)
    {
        var item = Assert.Single(Items(Shop, new() { Fields = [new("all", selector) { IsList = true }, new("first", selector)] }));
        Assert.Equal(values, string.Join('|', item["all"]!.AsArray().GetValues<string>()));
        Assert.Equal(values.Length == 0 ? null : values.Split('|')[0], (string?)item["first"]);
    }

    [Theory]
    [InlineData("<p><b>3</b> <i>500</i> g", "p", "3 500 g")]
    [InlineData("<p><b>3</b>\n<i>500</i>", "p::text", "\n")]
    [InlineData("<p><b>3</b>&nbsp;<i>500</i>", "p", "3 500")]
    [InlineData("<pre><b>a</b> <i>b</i>\n\t<b>c</b></pre>", "pre::html", "<pre><b>a</b> <i>b</i>\n\t<b>c</b></pre>")]
    public void White_space_between_tags_is_text(string page, string selector, string value) =>
        Assert.Equal(value, (string?)Assert.Single(Items(page, new() { Fields = [new("a", selector)] }))["a"]);

    [Fact]
    public void Each_element_gives_an_item_with_fields_from_within() =>
        Assert.Equal(
            ["""{"id":"a","name":"One","price":"3 ","outer":null}""", """{"id":"b","name":"Two","price":null,"outer":null}"""],
            Read(
                Shop,
                new()
                {
                    Each = ".item",
                    Fields = [new("id", "::attr(id)"), new("name", "> b"), new("price", "p::text"), new("outer", "body b")],
                }
            ).Items
        );

    [Theory]
    [InlineData("")]
    [InlineData("a,")]
    [InlineData("a >")]
    [InlineData("a > > b")]
    [InlineData("a[href")]
    [InlineData("a:nonsense")]
    [InlineData("a::txt")]
    [InlineData("a::attr()")]
    [InlineData("//div/text()")]
    public void An_invalid_selector_is_refused(string selector) =>
        Assert.Throws<FormatException>(() => new Scraper(new() { Fields = [new("a", selector)] }));

    [Fact]
    public void A_field_reaches_the_siblings_of_its_item() =>
        Assert.Equal(
            ["""{"term":["a","!"],"value":"1"}""", """{"term":["b"],"value":"2"}"""],
            Read(
                "<dl><dt><b>a</b>!<dd>1<dt>b<dd>2</dl>",
                new() { Each = "dt", Fields = [new("term", "::text") { IsList = true }, new("value", "dt + dd")] }
            ).Items
        );

    [Theory]
    [InlineData("{\n\"a\":\"//x\", // it's a note\n\"b\":1 /* } */}", """[{"a":"//x","b":1}]""")]
    [InlineData("// <![CDATA[\n{\"a\":1}\n// ]]&gt;", """[{"a":1}]""")]
    [InlineData("/*<![CDATA[*/[{\"a\":1}]/*]]>*/", """[{"a":1}]""")]
    [InlineData("<!-- {\"a\":1}; -->", """[{"a":1}]""")]
    [InlineData("{\"a\":\"x\vy\"}", """[{"a":"x\u000By"}]""")]
    [InlineData("""{"a":1}{"a":2},{"a":3}""", """[{"a":1},{"a":2},{"a":3}]""")]
    [InlineData("""{a:'it\'s', "b":"\x41\&C:\data",,}""", """[{"a":"it's","b":"A&C:\\data"}]""")]
    [InlineData("{\"a\":\"12\" pan\"\n\"b\":-1.5e+3}", """[{"a":"12\" pan","b":-1.5e+3}]""")]
    [InlineData("{&quot;a&quot;:&quot;b&quot;}", """[{"a":"b"}]""")]
    [InlineData("""{"a":1,99}""", "[]")]
    [InlineData("""{"a":"cut""", "[]")]
    public void Sloppy_JSON_LD_is_read_or_reported(string script, string values)
    {
        var extract = Read($"<script type=application/ld+json>{script}</script>", new() { Parts = PageParts.JsonLd });
        Assert.Equal([$"{{\"jsonld\":{values}}}"], extract.Items);
        Assert.Equal(values == "[]", extract.Error.Length > 0);
    }

    [Fact]
    public void Metadata_becomes_fields()
    {
        const string Page = """
            <meta property=og:image content=a><meta property=og:image content=b><meta name=Description content=d>
            <script type=application/ld+json>//<![CDATA[
            [{"name":"x
            y",}, {"n":1}] //]]></script><script type=application/ld+json>{"a":"\ud800"}</script>
            """;
        var extract = Read(Page, new() { Parts = PageParts.JsonLd | PageParts.OpenGraph | PageParts.Meta });
        Assert.Equal(
            ["""{"jsonld":[{"name":"x y"},{"n":1}],"opengraph":{"og:image":["a","b"]},"meta":{"description":"d"}}"""],
            extract.Items
        );
        Assert.Equal("a JSON-LD script of the page is not JSON", extract.Error);
    }

    [Fact]
    public void The_main_content_becomes_text_and_markdown()
    {
        const string Page = """
            <header>Logo</header><nav>Menu</nav><h2>A <em>title</em></h2>
            <p>Some <b> bold </b>*text* <a href=../x>link</a><a href=javascript:a()>!</a>
            <ol><li><p>one<li>two<ul><li>deep</ul></ol><blockquote><p>a<p>b</blockquote><pre>x
              y</pre><table><tr><th>h<th>i<tr><td>1|2<td></table><img src=i.png alt=pic><footer>Legal</footer>
            """;
        var item = Assert.Single(Items(Page, new() { Parts = PageParts.Text | PageParts.Markdown }));
        Assert.Equal("A title\n\nSome bold *text* link!\n\none\n\ntwo\ndeep\n\na\n\nb\n\nx\n  y\n\nh\ti\n1|2\t", (string?)item["text"]);
        Assert.Equal(
            "## A *title*\n\nSome **bold** \\*text\\* [link](http://site.example/x)!\n\n1. one\n\n2. two\n   * deep\n\n> a\n>\n> b\n\n"
                + "```\nx\n  y\n```\n\n| h | i |\n| --- | --- |\n| 1\\|2 | |\n\n![pic](http://site.example/dir/i.png)",
            (string?)item["markdown"]
        );
    }

    [Theory]
    [Long]
    [InlineData("", "<div>", 10_000, "256 levels of elements")]
    [InlineData("", "<b id=#>x<p>", 10_000, "256 levels of elements")]
    [InlineData("<p>@", "<p>x", 100_000, "128 MiB as a tree")]
    [InlineData("<b", " a#", 10_000, "512 attributes in a tag")]
    [InlineData("", "<br>", 160_000, "the page has more than")]
    [InlineData("<p>", "0123456789", 250_000, "larger than 2 MiB")]
    public void A_hostile_page_yields_an_error(string start, string part, int count, string error)
    {
        // The parser opens unclosed formatting elements again in each paragraph.
        start = start.Replace("@", string.Concat(Enumerable.Range(0, 100).Select(i => $"<b id={i}>")), StringComparison.Ordinal);
        var page = start + string.Concat(Enumerable.Range(0, count).Select(i => part.Replace("#", $"{i}", StringComparison.Ordinal))) + ">";
        var extract = Read(page, new() { Fields = [new("a", "body")] });
        Assert.Null(extract.Items);
        Assert.Contains(error, extract.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void Descendant_combinators_do_not_backtrack() =>
        Assert.Equal(
            ["""{"a":null}"""],
            Read(
                string.Concat(Enumerable.Repeat("<div>", 250)),
                new() { Fields = [new("a", "p div div div div div div div div div")] }
            ).Items
        );

    [Fact]
    public void Parsing_ends_when_its_time_is_over() =>
        Assert.Throws<OperationCanceledException>(() =>
            new Scraper(new() { Parts = PageParts.Text }).Read(Shop.AsMemory(), s_url, new(canceled: true))
        );

    [Fact]
    public async Task A_handler_gets_the_decoded_page_and_returns_items_and_links()
    {
        var processor = new HandlerProcessor(
            (page, _) => new(new PageOutput { Items = [new { PageText = page.Text }], Links = ["next"] }),
            TimeSpan.FromMinutes(1),
            TimeProvider.System
        );
        var extract = await processor.ProcessAsync(new(s_url, 0, ""), Latin1("caf\u00E9"), TestContext.Current.CancellationToken);
        Assert.Equal(["{\"pageText\":\"caf\u00E9\"}"], extract.Items);
        Assert.Equal("http://site.example/dir/next", Assert.Single(extract.Links!).Url.Text);
    }

    [Fact]
    public async Task A_handler_that_fails_or_hangs_affects_only_its_page()
    {
        var (time, stop) = (new FakeTimeProvider(), TestContext.Current.CancellationToken);
        var processor = new HandlerProcessor(
            (page, _) =>
                page.Text == "fail" ? throw new InvalidOperationException("oops") : new(new TaskCompletionSource<PageOutput>().Task),
            TimeSpan.FromSeconds(10),
            time
        );
        Assert.Equal("the page handler failed: oops", (await processor.ProcessAsync(new(s_url, 0, ""), Latin1("fail"), stop)).Error);
        var hanging = processor.ProcessAsync(new(s_url, 0, ""), Latin1("hang"), stop);
        time.Advance(TimeSpan.FromSeconds(10));
        Assert.Equal("the page handler took longer than 10 s", (await hanging).Error);
    }

    private static Visit Latin1(string text) =>
        new()
        {
            FinalUrl = s_url,
            Status = 200,
            ContentType = "text/html; charset=latin1",
            Body = Encoding.Latin1.GetBytes(text),
        };

    private static ItemExtract Read(string html, ExtractSettings settings) =>
        new Scraper(settings).Read(html.AsMemory(), s_url, CancellationToken.None);

    private static IEnumerable<JsonNode> Items(string html, ExtractSettings settings) =>
        Read(html, settings).Items!.Select(item => JsonNode.Parse(item)!);
}
