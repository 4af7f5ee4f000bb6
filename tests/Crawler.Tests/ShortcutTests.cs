using System.Text.Json.Nodes;
using FsCheck.Fluent;
using Wetware.Crawler.Scraping;
using Wetware.Protocol.Crawls;
using Wetware.Testing;

namespace Wetware.Crawler.Tests;

/// <summary>Stopping the parser early and leaving out attributes change no value.</summary>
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

    private static void Compare(int[] pieces)
    {
        var html = string.Concat(pieces.Select(static (piece, i) => s_pieces[piece].Replace("#", $"{i}", StringComparison.Ordinal)));

        // A list needs the whole page, and markup all attributes.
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
