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
    [InlineData("<msqrt><mn>49</mn></msqrt>", "√49")]
    [InlineData("<menclose notation=radical><mn>49</mn></menclose>", "√49")]
    [InlineData("<mn>0.</mn><menclose notation=top><mn>3</mn></menclose>", "0.3^‾")]
    [InlineData("<menclose notation=updiagonalstrike><mn>5</mn></menclose><mn>3</mn>", "cancel(5)3")]
    [InlineData("<msqrt><mi>x</mi><mo>+</mo><mn>1</mn></msqrt>", "√(x+1)")]
    [InlineData("<msqrt><mn>2</mn></msqrt><mi>x</mi>", "√2 x")]
    [InlineData("<mroot><mn>27</mn><mn>3</mn></mroot>", "27^(1/3)")]
    [InlineData("<mfrac><mrow><mi>a</mi><mo>+</mo><mi>b</mi></mrow><mn>2</mn></mfrac>", "(a+b)/2")]
    [InlineData("<mfrac><mn>1</mn><mrow><mn>2</mn><mi>x</mi></mrow></mfrac>", "1/(2x)")]
    [InlineData("<mfrac><mn>1</mn><mn>2</mn></mfrac><mi>x</mi>", "(1/2)x")]
    [InlineData("<mn>3</mn><mfrac><mn>1</mn><mn>2</mn></mfrac>", "3 1/2")]
    [InlineData("<msup><mfrac><mn>1</mn><mn>2</mn></mfrac><mn>3</mn></msup>", "(1/2)^3")]
    [InlineData("<msup><mi>x</mi><mn>2</mn></msup><mn>3</mn>", "x^2 3")]
    [InlineData("<mn>2</mn><mfenced><mrow><mi>a</mi><mo>-</mo><mi>b</mi></mrow></mfenced><mphantom><mn>0</mn></mphantom>", "2(a-b)")]
    [InlineData("<munderover><mo>∑</mo><mrow><mi>i</mi><mo>=</mo><mn>1</mn></mrow><mi>n</mi></munderover><mi>i</mi>", "∑_(i=1)^n i")]
    public void A_formula_keeps_its_value(string math, string text)
    {
        Assert.Equal($"is {text}.", Read($"<p>is <math>{math}</math>.", PageParts.Text));
        Assert.Equal(text, Select($"<math>{math}</math>", "math"));
    }

    [Theory]
    [InlineData(
        @"<span class=katex><span><math><semantics><mn>2</mn><annotation encoding=application/x-tex>\sqrt{2}</annotation></semantics></math></span><span aria-hidden=true>2</span></span>"
    )]
    [InlineData(
        @"<span class=mwe-math-element><span style='display: none'><math alttext='{\displaystyle \sqrt{2}}'><mn>2</mn></math></span><img src=a alt=2></span>"
    )]
    [InlineData(@"<span class=MathJax_Preview>2</span><span class=MathJax>2</span><script type=math/tex>\sqrt{2}</script>")]
    [InlineData(@"<mjx-container><mjx-math aria-hidden=true>2</mjx-math><math data-latex=\sqrt{2}><mn>2</mn></math></mjx-container>")]
    [InlineData(@"<img class=latex src=a alt=\sqrt{2}>")]
    public void A_formula_with_a_source_is_written_once_as_TeX(string html)
    {
        Assert.Equal(@"is \sqrt{2}.", Read($"<p>is {html}.", PageParts.Text));
        Assert.Equal(@"is $\sqrt{2}$.", Read($"<p>is {html}.", PageParts.Markdown));
        Assert.Equal(@"is \sqrt{2}.", Select($"<p>is {html}.", "p"));
    }

    [Theory]
    [InlineData("<span class=a-offscreen>$19.99</span><span aria-hidden=true>$<span>19</span><sup>99</sup></span>", "$19.99")]
    [InlineData("<span aria-hidden=true>★★★</span> <span class=sr-only>3 of 5</span>", "3 of 5")]
    [InlineData("<span>$19<sup>99</sup></span><span class=visually-hidden>$19.99</span>", "$19.99")]
    [InlineData("<span class=hidden-xs>Tea</span><span class=visible-xs>Tea</span>", "Tea")]
    [InlineData("<span class=sr-only>Price</span><span aria-hidden=true>$19</span>", "Price $19")]
    [InlineData("<span class=digit>1</span><span class=digit>1</span>", "11")]
    [InlineData("3<sup>1</sup>&frasl;<sub>2</sub>", "3 1⁄2")]
    [InlineData("3<span class=frac><span>1</span>⁄<span>2</span></span> e<sup>2x</sup>", "3 1⁄2 e^(2x)")]
    [InlineData("<span class='hidden md:inline'>$1,200</span><span class=md:hidden>$1.2k</span>", "$1,200")]
    [InlineData("<span class=d-md-none>Jan</span><span class='d-none d-md-inline'>January</span>", "January")]
    [InlineData("<span class=d-md-none>May</span><span class='d-none d-md-inline'>May</span>", "May")]
    [InlineData("<i class=material-icons>check</i>In stock", "check In stock")]
    [InlineData("I <img class=emoji alt=❤ src=a> it", "I ❤ it")]
    public void Twins_are_written_once_and_other_neighbours_stay(string html, string text)
    {
        Assert.Equal(text, Read($"<p>{html}", PageParts.Text));
        Assert.Equal(text, Select($"<p>{html}", "p"));
    }

    [Theory]
    [InlineData("<pre><span class=linenos>1</span>a = <span class=number>7</span>\n<span class=linenos>2</span> b</pre>")]
    [InlineData("<pre class=line-numbers><span style='user-select:none'> 1 </span>a = 7\n<span class=ln>2</span> b</pre>")]
    [InlineData("<table><tr><td class=gutter><pre>1\n2</pre><td><pre>a = 7\n b</pre></table>")]
    [InlineData("<table><tr><td class=lntd><pre><span class=lnt>1\n</span><span class=lnt>2</span></pre><td><pre>a = 7\n b</pre></table>")]
    [InlineData("<table><tr><td class=blob-num>1<td class=blob-code>a = 7<tr><td class=blob-num>2<td class=blob-code> b</table>")]
    public void Code_has_no_line_numbers(string html) => Assert.Equal("```\na = 7\n b\n```", Read(html, PageParts.Markdown));

    [Theory]
    [InlineData("<i>3</i><i class=mfrac>[<i>2</i>|<i class=frac-line></i>|<i>1</i>]</i>", "3 1/2")]
    [InlineData("<i class=mfrac>[<i>2</i>|<i class=frac-line></i>|<i>a</i><i>+</i><i>b</i>]</i>", "(a+b)/2")]
    [InlineData("<i class='mord sqrt'><i class=root>[<i>3</i>]</i>[<i>27</i>|<svg></svg>]</i>", "27^(1/3)")]
    [InlineData("<i>lo<i>g</i></i><i>8</i>", "log 8")]
    [InlineData("<i>1</i><i><i>0</i><i class=msupsub>[<i>−</i><i>3</i>]</i></i>", "10^(−3)")]
    [InlineData("<i>1</i><i style=color:transparent>0</i><i>+</i><i class=sqrt>[<i>49</i>|<svg></svg>]</i>", "1+√49")]
    public void A_formula_that_KaTeX_has_only_laid_out_keeps_its_value(string layout, string text)
    {
        var html = layout
            .Replace("[", "<i class=vlist-t><i class=vlist-r><i class=vlist><i>", StringComparison.Ordinal)
            .Replace("|", "</i><i>", StringComparison.Ordinal)
            .Replace("]", "</i></i><i class=vlist-s>\u200B</i></i></i>", StringComparison.Ordinal);
        Assert.Equal(text, Select($"<p><span class=katex>{html}</span>", "p"));
    }

    [Theory]
    [InlineData(
        "<mjx-mroot><mjx-root><mjx-mn><mjx-c class=mjx-c33></mjx-c></mjx-mn></mjx-root><mjx-sqrt><mjx-surd><mjx-mo></mjx-mo></mjx-surd>"
            + "<mjx-box><mjx-mi><mjx-c class='mjx-c1D465 TEX-I'></mjx-c></mjx-mi></mjx-box></mjx-sqrt></mjx-mroot>"
    )]
    [InlineData(
        "<svg><g data-mml-node=mroot><g><g data-mml-node=mi><path data-c=1D465 /></g></g><g data-mml-node=mn><use data-c=33 /></g>"
            + "<g data-mml-node=mo><use data-c=221A /></g><rect /></g></svg>"
    )]
    public void A_formula_that_MathJax_has_only_laid_out_keeps_its_value(string html)
    {
        Assert.Equal("is x^(1/3).", Read($"<p>is <mjx-container>{html}</mjx-container>.", PageParts.Text));
        Assert.Equal("is x^(1/3).", Select($"<p>is <mjx-container>{html}</mjx-container>.", "p"));
    }

    [Fact]
    public void A_hidden_sort_key_does_not_join_the_value_of_a_field() =>
        Assert.Equal("00012 12", Select("<p><span style=display:none>00012</span>12", "p"));

    [Fact]
    public void A_selector_reads_what_React_has_streamed_and_not_its_placeholder() =>
        Assert.Equal(
            "$42",
            Select(
                $"<main><!--$?--><template id=B:0></template><b>$0</b><!--/$--></main>{s_prose}<div hidden id=S:0><b>$42</b></div>",
                "main > b"
            )
        );

    [Fact]
    public void A_cell_with_only_an_icon_has_its_label() =>
        Assert.Equal(
            "h\n1\tYes\tNo\tSoon\tMaybe\tFrance",
            Read(
                    "<table><tr><th>h<tr><td class=line-number>1<td><svg aria-label=Yes></svg><td><svg><title>No</title></svg><td><i title=Soon></i>"
                        + "<td><img alt=Maybe><td><img alt=Flag>France</table>",
                    PageParts.Text
                )
                .Replace("\t\t\t\t\t", "", StringComparison.Ordinal)
        );

    [Theory]
    [InlineData("<main><!--$?--><template id=B:0></template><p>Loading...</p><!--/$--></main><div hidden id=S:0>#</div>")]
    [InlineData("<main><template id=P:1></template></main><div hidden id=S:1>#</div>")]
    [InlineData("<div id=app></div><noscript><div>#</div></noscript><noscript>Please enable JavaScript</noscript>")]
    [InlineData("<div style='display:none'>#</div><div hidden class=modal>Cookies</div>")]
    [InlineData("<div>#</div><noscript><p>Other</p></noscript><div hidden>More</div>")]
    [InlineData("<main>Loading...</main><div hidden>#</div>")]
    public void Hidden_content_counts_if_the_visible_text_is_tiny(string html) =>
        Assert.Equal(Read(s_prose, PageParts.Text), Read(html.Replace("#", s_prose, StringComparison.Ordinal), PageParts.Text));

    [Theory]
    [InlineData("<img src=blank.gif data-src=a>")]
    [InlineData("<img src='data:image/gif;base64,R0' srcset='b 100w, a 800w, c 200w'>")]
    [InlineData("<img src=a srcset='b 2x'>")]
    [InlineData("<img src=blank.gif data-srcset='b, a 2x'>")]
    [InlineData("<picture><source srcset=a><img></picture>")]
    public void An_image_has_its_real_source(string html) => Assert.Equal("![](http://site.example/a)", Read(html, PageParts.Markdown));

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

    [Theory]
    [InlineData("<meta property=og:type content=article>", ContentFavor.Balance, "Title Lead")]
    [InlineData("<meta property=og:type content=article>", ContentFavor.Precision, "")]
    [InlineData("<meta property=og:type content=article>", ContentFavor.Recall, "Title Lead Caption Related Follow")]
    [InlineData(
        "<meta property=og:type content=article><meta name=generator content=Sphinx>",
        ContentFavor.Balance,
        "Title Lead Caption Related Follow"
    )]
    public void An_article_loses_what_a_manual_keeps(string head, ContentFavor favor, string words)
    {
        var page =
            $"{head}<main><header><h1>Title</h1><p>Lead of the story, which says in one long sentence what has happened today.</header>"
            + $"<div>{s_prose}<figure><img src=a><figcaption>Caption</figcaption></figure><p>Related: <a href=/b>The next story</a></p>{s_prose}"
            + "<p>Follow us on <a href=/c>Twitter</a> for more of these stories.</div></main>";
        var text = Read(page, new ExtractSettings { Parts = PageParts.Markdown, Favor = favor });
        Assert.Equal(
            words,
            string.Join(' ', "Title Lead Caption Related Follow".Split().Where(word => text.Contains(word, StringComparison.Ordinal)))
        );
        Assert.Equal(25, text.Split("kettle").Length);
        Assert.Contains("![](http://site.example/a)", text, StringComparison.Ordinal);
    }

    [Fact]
    public void A_list_keeps_its_linked_headings_although_it_calls_itself_an_article()
    {
        var cards = Enumerable
            .Range(0, 8)
            .Select(static i =>
                $"<div class=card><h3><a href=/{i}>Story {i}</a></h3><p>The kettle boils, the tea steeps, and the cups wait by the window.</div>"
            );
        var text = Read($"<meta property=article:published_time content=2024><main>{string.Concat(cards)}</main>", PageParts.Text);
        Assert.Equal(9, text.Split("Story").Length);
    }

    [Theory]
    [InlineData("<p><span class=caption>© Agency</span> Nintendo has surprised the world with its first game for phones.", "Nintendo")]
    [InlineData("<mjx-container class='MathJax CtxtMenu_Attached_0'><math><msqrt><mn>49</mn></msqrt></math></mjx-container>", "√49")]
    [InlineData("<ul><li>We have these in progress, as of today:<ul><li><a href=/1>Bug 1</a><li><a href=/2>Bug 2</a></ul></ul>", "Bug 2")]
    public void An_article_keeps_text_that_only_looks_like_clutter(string html, string text) =>
        Assert.Contains(
            text,
            Read($"<meta property=og:type content=article><article>{s_prose}{html}{s_prose}</article>", PageParts.Text),
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData("<p>Copyright law does not cover the ferry's timetables, the court ruled.</p>", true)]
    [InlineData("<p>The ferry lost 4,000 <a href=/s>subscribers</a> last year, and expects to lose more.</p>", true)]
    [InlineData("<p>The <a href=/c>council</a> wrote in its newsletter that the ferry will run again in May.</p>", true)]
    [InlineData("<p>Credit: that is what the ferry needs most.</p>", true)]
    [InlineData("<ul><li>Pupils sign up for the ferry at their school.</ul>", true)]
    [InlineData(
        "<table><tr><th>Report<tr><td><a href=/1>Survey of the ferry, part 1</a><tr><td><a href=/2>Survey, part 2</a></table>",
        true
    )]
    [InlineData("<p>Do you like the ferry? Then <a href=/n>subscribe to our newsletter</a> today.</p>", false)]
    [InlineData("<p><small>Copyright 2026 by the ferry's own press office.</small></p>", false)]
    [InlineData("<p class=box>Sign up for more stories about the ferry, every Monday.</p>", false)]
    public void A_word_drops_text_only_with_a_sign_in_the_markup(string html, bool isKept) =>
        Assert.Equal(
            isKept,
            Read($"<meta property=og:type content=article><article>{s_prose}{html}</article>", PageParts.Text)
                .Contains("ferry", StringComparison.Ordinal)
        );

    [Fact]
    public void A_product_keeps_its_price() =>
        Assert.StartsWith(
            "£19\n",
            Read($"<div><span class=price>£19</span></div><div><div>{s_prose}</div></div>", PageParts.Text),
            StringComparison.Ordinal
        );

    private static string Read(string html, PageParts part) => Read(html, new ExtractSettings { Parts = part });

    private static string Select(string html, string selector) => Read(html, new ExtractSettings { Fields = [new("a", selector)] });

    private static string Read(string html, ExtractSettings settings)
    {
        var extract = new Scraper(settings).Read(html.AsMemory(), Samples.Url("http://site.example/"), CancellationToken.None);
        return (string)JsonNode.Parse(Assert.Single(extract.Items!))![0]!;
    }
}
