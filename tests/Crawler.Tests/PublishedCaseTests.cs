using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Wetware.Crawler.Encodings;
using Wetware.Crawler.Pages;
using Wetware.Crawler.Urls;
using Wetware.Protocol.Crawls;
using Wetware.Testing;

namespace Wetware.Crawler.Tests;

/// <summary>The cases of the web platform tests, of html5lib and of Google's robots.txt suite.</summary>
public class PublishedCaseTests
{
    [Fact]
    public void Urls_are_parsed_as_the_standard_says() => Each("url", one =>
        {
            var from = Text(one["base"]) is { } text ? UrlParser.Parse(text) : null;
            var url = from is null && one["base"] is not null ? null : UrlParser.Parse(Text(one["input"]), from);
            Assert.Equal(Text(one["href"]), url?.ToString());
        });

    [Fact]
    public void Refreshes_lead_where_a_browser_goes() => Each("refresh", one =>
        {
            var page = Samples.Url("http://site.example/refresh.sub.html");
            Assert.Equal(Resolve(Text(one["expected"])), Resolve(MetaRefresh.Target(Text(one["input"]))));

            CanonicalUrl? Resolve(string? reference) => CanonicalUrl.TryResolve(page, reference, out var url) ? url : null;
        });

    [Fact]
    public void Pages_have_the_encoding_that_a_browser_finds() =>
        Each("charset", one =>
            Assert.Equal(Text(one["enc"]), Charset.Detect(Convert.FromHexString(Text(one["data"])!), null).Name, ignoreCase: true)
        );

    [Theory]
    [InlineData(RobotsDialect.Rfc9309)]
    [InlineData(RobotsDialect.Google)]
    public void Robots_files_allow_what_the_suite_says(RobotsDialect dialect) => Each("robots", one =>
        {
            var rules = RobotsParser.Parse(Convert.FromHexString(Text(one["robots"])!), Text(one["agent"])!, dialect);
            var applies = dialect == RobotsDialect.Google || !(bool)one["google"]!;
            var path = CanonicalUrl.TryParse(Text(one["url"]), out var url) ? url.PathAndQuery : "/";
            Assert.True(!applies || rules.Allows(path) == (bool)one["allowed"]!);
        });

    [Fact]
    public void Every_label_names_its_encoding()
    {
        foreach (var words in File.ReadLines(Conformance.Require("crawler/encoding-labels.txt")).Select(line => line.Split(' ')))
        {
            Assert.All(words[1..], label => Assert.Equal(words[0][..^1], WebEncoding.Find($" {label.ToUpperInvariant()}\n")?.Name));
            Assert.Equal("<a>", WebEncoding.Find(words[1])!.Decode("<a>"u8));
        }
    }

    private static void Each(string suite, Action<JsonNode> check) =>
        Assert.All(File.ReadLines(Conformance.Require($"crawler/{suite}.jsonl")), line => check(JsonNode.Parse(line)!));

    /// <summary>Some cases contain half a surrogate pair, which the JSON reader refuses.</summary>
    private static string? Text(JsonNode? node) =>
        node is null ? null : Regex.Unescape(node.GetValue<System.Text.Json.JsonElement>().GetRawText()[1..^1]);
}
