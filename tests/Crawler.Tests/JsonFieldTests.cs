using System.Text;
using Wetware.Crawler.Fetch;
using Wetware.Crawler.Scraping;
using Wetware.Protocol.Crawls;

namespace Wetware.Crawler.Tests;

/// <summary>Fields take a JSONPath on responses and embedded JSON, and a regular expression on any result.</summary>
public class JsonFieldTests
{
    private const string Api =
        """{"items":[{"name":"Thé","price":4.50,"tags":["a","b"]},{"name":"x","name":"Cup","price":null}],"next":false}""";
    private const string Page = """
        <script type=application/ld+json>[{"@type":"Product","offers":{"price":"9.90"},}]</script>
        <script id=data type=application/json>{"props":{"title":"a  b","list":[{"n":1},{"n":2}],"inner":"{\"x\":7}"}}</script>
        <script>window.state = {stock: 3};</script>
        <div data-props='{"sku":12}'><h1>Tea (green), 12.50 EUR or 11 USD</h1></div>
        """;

    [Theory]
    [InlineData("$.items[0].name", "\"Thé\"")]
    [InlineData("$.items[*].price", "4.50")]
    [InlineData("$.items[1].price", "null")]
    [InlineData("$.items[?@.price > 4].tags", """["a","b"]""")]
    [InlineData("$.items[-1].name", "\"Cup\"")]
    [InlineData("$.next", "false")]
    [InlineData(@"$..price::re(\.(\d+))", "\"50\"")]
    public async Task A_path_takes_a_value_of_a_response_with_its_type(string path, string value)
    {
        foreach (
            var type in (string[])["application/json", "application/vnd.api+json", "text/plain; charset=utf-8", "text/html; charset=utf-8"]
        )
        {
            Assert.Equal([$"{{\"a\":{value}}}"], (await ReadAsync(Api, type, new() { Fields = [new("a", path)] })).Items);
        }
    }

    [Theory]
    [InlineData("$.offers.price", "\"9.90\"")]
    [InlineData("$.props.list", """{"n":1},{"n":2}""")]
    [InlineData("#data::json($.props.title)", "\"a  b\"")]
    [InlineData("#data::json($.props.inner)::json($.x)", "7")]
    [InlineData("div::attr(data-props)::json($.sku)", "12")]
    [InlineData("script::json($.stock)", "3")]
    [InlineData("script::re(state = (.*);)::json($.stock)", "3")]
    [InlineData("h1::re([0-9.]+)", "\"12.50\",\"11\"")]
    [InlineData(@"h1::text::re(\((.*)\),)", "\"green\"")]
    [InlineData("h1::re([)'])", "\")\"")]
    [InlineData("h1::re(GBP)", "")]
    [InlineData("h1::re((?P<n>[0-9]+) USD)", "\"11\"")]
    public async Task Steps_take_values_from_a_page(string query, string values) =>
        Assert.Equal(
            [$"{{\"a\":[{values}]}}"],
            (await ReadAsync(Page, "text/html", new() { Fields = [new("a", query) { IsList = true }] })).Items
        );

    [Theory]
    [InlineData("$.items")]
    [InlineData("$.items[*]")]
    public async Task Each_value_gives_an_item(string each) =>
        Assert.Equal(
            ["""{"name":"Thé","tags":["a","b"]}""", """{"name":"Cup","tags":[]}"""],
            (
                await ReadAsync(
                    Api,
                    "application/json",
                    new() { Each = each, Fields = [new("name", "$.name"), new("tags", "$.tags") { IsList = true }] }
                )
            ).Items
        );

    [Fact]
    public async Task An_item_of_embedded_JSON_can_have_fields_of_its_page() =>
        Assert.Equal(
            ["""{"n":1,"of":"Tea"}""", """{"n":2,"of":"Tea"}"""],
            (
                await ReadAsync(
                    Page,
                    "text/html",
                    new() { Each = "#data::json($.props.list)", Fields = [new("n", "$.n"), new("of", @"h1::re(^\w+)")] }
                )
            ).Items
        );

    [Theory]
    [InlineData("""{"items":[{"a":1}""", "application/json", "the response is not valid JSON")]
    [InlineData("", "application/json", "the response has no content")]
    [InlineData("""<script type=application/json>{"items":[{"a":1}</script>""", "text/html", "the embedded JSON of the page is not valid")]
    public async Task JSON_that_breaks_off_is_an_error(string body, string type, string error)
    {
        var extract = await ReadAsync(body, type, new() { Each = "$.items", Fields = [new("a", "$.a")] });
        Assert.Equal((error, 0), (extract.Error, extract.Items?.Count ?? 0));
    }

    [Theory]
    [InlineData("$.a[")]
    [InlineData("$.a b")]
    [InlineData("$[?match(@.a, '(a*)*b')]")]
    [InlineData("a::json(b)")]
    [InlineData("a::json($.b")]
    [InlineData("a::re(()")]
    [InlineData("a::re()")]
    [InlineData("a::re((?<=b)c)")]
    public void An_invalid_query_is_refused(string query) =>
        Assert.Throws<FormatException>(() => new Scraper(new() { Fields = [new("a", query)] }));

    private static async Task<ItemExtract> ReadAsync(string body, string type, ExtractSettings settings)
    {
        var url = Samples.Url("http://site.example/");
        using var processor = new SelectorProcessor(new(settings), TimeSpan.FromMinutes(1), TimeProvider.System);
        var visit = new Visit
        {
            FinalUrl = url,
            Status = 200,
            ContentType = type,
            Body = Encoding.UTF8.GetBytes(body),
        };
        return await processor.ProcessAsync(new(url, 0, ""), visit, TestContext.Current.CancellationToken);
    }
}
