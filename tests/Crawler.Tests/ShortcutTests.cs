using System.Text.Json.Nodes;
using FsCheck.Fluent;
using Wetware.Crawler.Scraping;
using Wetware.Protocol.Crawls;
using Wetware.Testing;

namespace Wetware.Crawler.Tests;

/// <summary>Stopping the parser early, leaving out attributes and caching references change no value.</summary>
public class ShortcutTests
{
    private static readonly string[] s_pieces = (
        "<p>|</p>|<div>|<div class=x>|</div>|<b>|</b>|<a href=#>|</a>|<table>|<td>|</table>|<li id=#>|<span>|</span>|<br>|<br><br><br><br><br><br>|#|# | |<sup>|</sup>"
        + "|<body class=x>|<base href=/#/>|</body>|<form>|</form>|<select>|</select>|<template>|</template>|<svg>|</svg>|<!--#-->"
    )
        .Replace("|#|", "|#|#|#|", StringComparison.Ordinal)
        .Split('|');

    private static readonly string[] s_selectors =
    [
        "p",
        "p::text",
        "div ::text",
        "b",
        "b > p, li",
        "body > p",
        ".x::html",
        ".x > *",
        "a::url(href)",
        "li::attr(id)",
        "p:last-child",
        "br + *",
        "body::text",
        "td, span",
    ];

    [Fact]
    public void A_first_match_is_that_of_the_whole_page() =>
        Property.Check(Gen.Choose(0, s_pieces.Length - 1), Compare, cases: 40, steps: 120);

    [Theory]
    [InlineData("p.price", "class=price", "1")]
    [InlineData("p.price", "class=cost", null)]
    [InlineData("p.price, #cost", "id=cost", "1")]
    [InlineData("p:not(.price)", "", "1")]
    [InlineData("p.price", "class=&#0112rice", "1")]
    [InlineData(".a-b", "class=a&#X2d;b", "1")]
    [InlineData(".a_b", "class=a&lowbar;b", "1")]
    [InlineData(@".pr\69 ce", "class=price", "1")]
    public void A_late_match_is_found_however_its_name_is_spelled(string selector, string attribute, string? value)
    {
        var html = string.Concat(Enumerable.Repeat("<br>x", 100)) + $"<p {attribute}>1";
        Assert.Equal(value, (string?)Read(html, [new("first", selector)])[0]);
        var each = new Scraper(new() { Each = selector, Fields = [new("own", "::text")] });
        Assert.Equal(
            value is null ? 0 : 1,
            each.Read(html.AsMemory(), Samples.Url("http://site.example/"), CancellationToken.None).Items!.Count
        );
    }

    [Theory]
    [InlineData("body")]
    [InlineData("html")]
    public void A_class_from_a_repeated_tag_does_not_cut_a_value_short(string tag)
    {
        var breaks = string.Concat(Enumerable.Repeat("<br>", 20));
        var html = $"<form>{breaks}<{tag} class=x><div class=x><span></span>1{breaks}2";
        Assert.Equal("1 2", (string?)Read(html, [new("first", ".x form, .x span")])[0]);
    }

    [Fact]
    public void A_cached_reference_is_resolved_again_under_another_base()
    {
        var visit = new Visit
        {
            FinalUrl = Samples.Url("http://site.example/"),
            Status = 200,
            ContentType = "text/html",
            Body = "<a href=a#1><iframe srcdoc='<base href=/in/><a href=a#2><a href=b#1>'></iframe><a href=b#2><a href=b#3>"u8.ToArray(),
        };
        Assert.Equal(
            ["/a", "/in/a", "/in/b", "/b"],
            PageReader.Read(visit, FetchSettings.Default).Links.Select(static url => url.Path.ToString())
        );
    }

    private static void Compare(int[] pieces)
    {
        var html = string.Concat(pieces.Select(static (piece, i) => s_pieces[piece].Replace("#", $"{i}", StringComparison.Ordinal)));

        // The extra field disables the shortcuts: a list makes the parser read the whole page, and "::html" makes it keep all attributes.
        var plain = Read(
            html,
            [.. s_selectors.Select(static (one, i) => new ExtractField($"{i}", one)), new("all", "hr::html") { IsList = true }]
        );
        Assert.All(s_selectors, (one, i) => Assert.Equal((html, (string?)plain[i]), (html, (string?)Read(html, [new("first", one)])[0])));
    }

    private static JsonNode Read(string html, ExtractField[] fields) =>
        JsonNode.Parse(
            new Scraper(new() { Fields = fields })
                .Read(html.AsMemory(), Samples.Url("http://site.example/"), CancellationToken.None)
                .Items![0]
        )!;
}
