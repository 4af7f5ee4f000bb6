using FsCheck;
using FsCheck.Fluent;
using Wetware.Protocol.Crawls;
using Property = Wetware.Testing.Property;

namespace Wetware.Crawler.Tests;

public class CanonicalUrlTests
{
    private static readonly string[] Pieces =
    [
        "http://",
        "HTTPS://",
        "//",
        "/",
        "a",
        "B",
        ".",
        "..",
        "/./",
        "/../",
        "%2e",
        "%2E%2e",
        "%41",
        "%7e",
        "%2f",
        "%zz",
        "%",
        "?",
        "&",
        "=",
        "b=2",
        "a=1",
        "#",
        "x y",
        "é",
        "日本",
        "\\",
        "@",
        ":",
        ":80",
        ":443",
        ":8080",
        "user:pw@",
        "example.org",
        "EXAMPLE.org.",
        "bücher.example",
        "[::1]",
        "127.0.0.1",
        "+",
        ";",
        "\t",
        "\n",
        "\ud800",
        "\U0001F600",
        "'",
        "\"",
        "<",
        ">",
        "|",
        "^",
        "`",
        "{",
        "~",
        "$",
        "*",
        "mailto:",
        "javascript:",
        "",
    ];

    private static Gen<string> Texts =>
        from scheme in Gen.Elements("http://example.org", "https://h", "http://", "")
        from pieces in Gen.ListOf(Gen.Elements(Pieces))
        select scheme + string.Concat(pieces);

    [Theory]
    [InlineData("HTTP://Example.ORG", "http://example.org/")]
    [InlineData("http://example.org:80/a", "http://example.org/a")]
    [InlineData("https://example.org:443/a", "https://example.org/a")]
    [InlineData("http://example.org:443/a", "http://example.org:443/a")]
    [InlineData("http://example.org/a#b", "http://example.org/a")]
    [InlineData("http://example.org/a?", "http://example.org/a")]
    [InlineData("http://example.org/a?b=2&a=1&b=1", "http://example.org/a?a=1&b=2&b=1")]
    [InlineData("http://example.org/%7euser/%e2%82%ac", "http://example.org/~user/%E2%82%AC")]
    [InlineData("http://example.org/€", "http://example.org/%E2%82%AC")]
    [InlineData("http://example.org/a/./b/../c", "http://example.org/a/c")]
    [InlineData("http://example.org/a/%2E%2e/c", "http://example.org/c")]
    [InlineData("http://example.org/../../c", "http://example.org/c")]
    [InlineData("http://example.org/a/..", "http://example.org/")]
    [InlineData("http://example.org/a%2Fb", "http://example.org/a%2Fb")]
    [InlineData("http://example.org/100%", "http://example.org/100%25")]
    [InlineData("http://bücher.example/", "http://xn--bcher-kva.example/")]
    [InlineData("http://ПРИМЕР.РФ/", "http://xn--e1afmkfd.xn--p1ai/")]
    [InlineData("http://bu\u0308cher。%65xample/", "http://xn--bcher-kva.example/")]
    [InlineData("http://faß.de/", "http://xn--fa-hia.de/")]
    [InlineData(@"http:\\0x7f.1\x", "http://127.0.0.1/x")]
    [InlineData("http://user:secret@example.org/", "http://example.org/")]
    [InlineData("  http://example.org/a\tb\n ", "http://example.org/ab")]
    [InlineData("http://[::1]:8080/", "http://[::1]:8080/")]
    public void Spellings_of_one_address_become_one(string text, string canonical)
    {
        Assert.True(CanonicalUrl.TryParse(text, out var url));
        Assert.Equal(canonical, url.Key(UrlNormalization.Escapes | UrlNormalization.Query));
    }

    [Theory]
    [InlineData("")]
    [InlineData("/etc/passwd")]
    [InlineData("mailto:a@b")]
    [InlineData("javascript:alert(1)")]
    [InlineData("ftp://example.org/")]
    [InlineData("http://")]
    [InlineData("http://a\u200db/")]
    [InlineData("http://a\u05d0/")]
    [InlineData("file:///etc/passwd")]
    [InlineData("data:text/html,x")]
    [InlineData("http://\u202e.example.org/")]
    [InlineData("http://a.\u202e.example.org/")]
    public void Other_schemes_are_not_URLs_to_crawl(string text) => Assert.False(CanonicalUrl.TryParse(text, out _));

    [Fact]
    public void An_international_host_that_is_accepted_is_accepted_again_in_its_ASCII_form() =>
        Assert.All(Enumerable.Range(240, 30), static length =>
            Assert.True(
                !CanonicalUrl.TryParse($"http://{new string('a', length)}é/", out var url) || CanonicalUrl.TryParse(url.Text, out _)
            )
        );

    [Theory]
    [InlineData("/a?b=1&a=2", "/a?a=2&b=1", UrlNormalization.Query)]
    [InlineData("/a?", "/a", UrlNormalization.Query)]
    [InlineData("/%7e", "/~", UrlNormalization.Escapes)]
    [InlineData("/a?b&gclid=1&utm_source=x", "/a?b", UrlNormalization.Tracking)]
    [InlineData("/a/?b", "/a?b", UrlNormalization.Slash)]
    public void Urls_that_a_server_tells_apart_are_merged_only_on_request(string one, string other, UrlNormalization rule)
    {
        Assert.True(CanonicalUrl.TryParse("http://h" + one, out var url));
        Assert.Equal(("http://h" + one, "http://h" + one, "http://h" + other), (url.Text, url.Key(~rule), url.Key(rule)));
    }

    // RFC 3986, section 5.4.1, without fragments and other schemes.
    [Theory]
    [InlineData("g", "http://a/b/c/g")]
    [InlineData("./g", "http://a/b/c/g")]
    [InlineData("g/", "http://a/b/c/g/")]
    [InlineData("/g", "http://a/g")]
    [InlineData("//g", "http://g/")]
    [InlineData("?y", "http://a/b/c/d;p?y")]
    [InlineData("g?y", "http://a/b/c/g?y")]
    [InlineData("#s", "http://a/b/c/d;p?q")]
    [InlineData(";x", "http://a/b/c/;x")]
    [InlineData("g;x?y#s", "http://a/b/c/g;x?y")]
    [InlineData("", "http://a/b/c/d;p?q")]
    [InlineData(".", "http://a/b/c/")]
    [InlineData("..", "http://a/b/")]
    [InlineData("../g", "http://a/b/g")]
    [InlineData("../..", "http://a/")]
    [InlineData("../../../g", "http://a/g")]
    [InlineData("g;x=1/../y", "http://a/b/c/y")]
    public void References_resolve_as_the_rfc_says(string reference, string expected)
    {
        Assert.True(CanonicalUrl.TryParse("http://a/b/c/d;p?q", out var from));
        Assert.True(CanonicalUrl.TryResolve(from, reference, out var url));
        Assert.Equal(expected, url.Text);
    }

    [Fact]
    public void Canonical_urls_stay_as_they_are() =>
        Property.Check(
            Texts,
            text =>
            {
                Assert.True(CanonicalUrl.TryParse("http://base.example/x/y?z", out var from));
                foreach (
                    var found in new[]
                    {
                        CanonicalUrl.TryParse(text, out var a) ? a : null,
                        CanonicalUrl.TryResolve(from, text, out var b) ? b : null,
                    }
                )
                {
                    if (found is not null)
                    {
                        Assert.True(CanonicalUrl.TryParse(found.Text, out var again), found.Text);
                        Assert.Equal(found.Text, again.Text);
                        Assert.True(CanonicalUrl.TryResolve(from, found.Text, out var resolved));
                        Assert.Equal(found.Text, resolved.Text);
                        Assert.True(CanonicalUrl.TryParse(found.Key(~UrlNormalization.None), out var key));
                        Assert.Equal(key.Text, key.Key(~UrlNormalization.None));
                        Assert.True(found.Text.All(c => c is > ' ' and < '\x7f'));
                        Assert.Equal(found.Text, found.Origin + found.PathAndQuery.ToString());
                    }
                }
            },
            cases: 3000
        );
}
