using System.Text.Json.Nodes;
using Wetware.Crawler.Scraping;
using Wetware.Protocol.Crawls;

namespace Wetware.Crawler.Tests;

/// <summary>Text and Markdown say what the page says.</summary>
public class ContentTests
{
    private static readonly string s_prose = string.Concat(
        Enumerable.Repeat("<p>The kettle boils, the tea steeps, and the cups wait on the table by the window.</p>", 12)
    );

    [Theory]
    [InlineData("2<sup>64</sup>, £19<sup>99</sup>, 10<sup>-3</sup>", "2^64, £19^99, 10^-3")]
    [InlineData("2<sup>n+1</sup> 2<sup>3</sup>4 101<sub>2</sub>", "2^(n+1) 2^(3)4 101_2")]
    [InlineData("1<sup>st</sup> H<sub>2</sub>O<sup>[1]</sup>", "1st H2O[1]")]
    [InlineData("<math><msup><mn>2</mn><mn>8</mn></msup><mo>+</mo><mfrac><mn>1</mn><mn>2</mn></mfrac></math>", "2^8+1/2")]
    [InlineData("a<center>b</center>c<nav>x</nav>d<img src=i>e", "a\nb\nc\nd e")]
    [InlineData("<pre><div>a</div><div> b</div>c<br><br>d</pre>", "a\n b\nc\n\nd")]
    [InlineData("a<aside role=note>b</aside><aside>c</aside>", "a\nb")]
    [InlineData("<div class=menu>Soup 3</div>", "Soup 3")]
    [InlineData("<div class=navheader><table><tr><th>Part I<td><a href=/>Up</a></table></div>a", "a")]
    public void Text_keeps_apart_what_a_browser_does(string html, string text) => Assert.Equal(text, Read(html, PageParts.Text));

    [Theory]
    [InlineData("<ol start=7><li>a<li>b<li value=3>c</ol>", "7. a\n8. b\n3) c")]
    [InlineData("<p>1984. A year<br>- 5 &amp;amp; a_b ~c~", "1984\\. A year  \n\\- 5 \\&amp; a_b \\~c\\~")]
    [InlineData("<b>Note:</b>text <i>a</i><i>b</i> <code>c</code><code>`</code>", "<b>Note:</b>text *ab* `` c` ``")]
    [InlineData("Go!<a href=/a>x</a>", "Go\\![x](http://site.example/a)")]
    [InlineData("<b><p>a<p>b</b>", "**a**\n\n**b**")]
    [InlineData("<ul><li><pre class=language-sh>a\n```</pre></ul>", "* ````sh\n  a\n  ```\n  ````")]
    [InlineData(
        "<table><tr><th colspan=2>h<tr><td rowspan=2>a<td>b<tr><td><code>c|d</code></table>",
        "| h | |\n| --- | --- |\n| a | b |\n| | `c\\|d` |"
    )]
    [InlineData("<table><caption>c</caption><tr><th>h<tr><td><pre>a\nb</pre></table>", "c\n\n| h |\n| --- |\n| `a` <br> `b` |")]
    public void Markdown_renders_as_the_page(string html, string markdown) => Assert.Equal(markdown, Read(html, PageParts.Markdown));

    [Fact]
    public void An_article_keeps_its_title_code_and_notes_and_loses_what_is_around_it()
    {
        var text = Read(
            $"<div><a href=/>Clutter</a></div><div><h1>Title</h1><div>{s_prose}<div class=share>Clutter</div><div><pre>make</pre></div></div>"
                + "<aside class=footnote>Note</aside></div><div id=comments><p>Clutter</div>",
            PageParts.Text
        );
        Assert.Equal($"Title\n\n{Read(s_prose, PageParts.Text)}\n\nmake\n\nNote", text);
    }

    [Theory]
    [InlineData("<h2>NAME</h2><div><p>tea - brew</div>", "NAME\n\ntea - brew\n\n")]
    [InlineData("<div><h2>Abstract</h2><p>Tea.</div>", "Abstract\n\nTea.\n\n")]
    [InlineData("<h2>Contents</h2><ul><li><a href=#a>Kettle</a></ul>", "")]
    public void A_section_between_the_title_and_the_article_stays(string html, string text) =>
        Assert.Equal(
            $"Title\n\n{text}{Read(s_prose, PageParts.Text)}",
            Read($"<div id=header><h1>Title</h1>{html}</div><div id=content>{s_prose}</div>", PageParts.Text)
        );

    [Fact]
    public void A_product_keeps_its_price() =>
        Assert.StartsWith(
            "£19\n",
            Read($"<div><span class=price>£19</span></div><div><div>{s_prose}</div></div>", PageParts.Text),
            StringComparison.Ordinal
        );

    private static string Read(string html, PageParts part)
    {
        var extract = new Scraper(new() { Parts = part }).Read(
            html.AsMemory(),
            Samples.Url("http://site.example/"),
            CancellationToken.None
        );
        return (string)JsonNode.Parse(Assert.Single(extract.Items!))![0]!;
    }
}
