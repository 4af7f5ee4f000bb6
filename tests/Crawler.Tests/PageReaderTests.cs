using System.Text;
using Wetware.Protocol.Crawls;

namespace Wetware.Crawler.Tests;

/// <summary>Odd pages, and what a browser finds in them.</summary>
public class PageReaderTests
{
    [Theory]
    [InlineData(@"<a href=///h/x><a href=\\h\y><a href=http:\\h>", "http://h/x http://h/y http://h/")]
    [InlineData("<a href=a&sol;b&quest;c&copy=1&notit&#x80;&lt>", "a/b?c&copy=1&notit%E2%82%AC%3C")]
    [InlineData("<svg><title/><style/><a xlink:href=a /><![CDATA[><a href=no>]]></svg><a href=b>", "a b")]
    [InlineData("<svg><foreignObject><style><a href=no></style></foreignObject><script/></svg><a href=a>", "a")]
    [InlineData("<math></svg><title><script/><a href=a>", "a")]
    [InlineData("<svg><p><script/><a href=no></script><a href=a>", "a")]
    [InlineData("<template><base href=/no/><a href=no></template><template shadowrootmode=open><a href=a></template>", "a")]
    [InlineData("<base href=ftp://h/><a href=no><a href=http://h/a>", "http://h/a")]
    [InlineData("<link rel=next href=a><link rel=alternate hreflang=de href=b><link rel='alternate stylesheet' href=no>", "a b")]
    [InlineData("<meta http-equiv=refresh content='0 url=a'><img src=no><form action=no>", "a")]
    public void Html_has_the_links_that_a_browser_sees(string html, string links) => Assert.Equal(links, Samples.Read(html).Listed());

    [Theory]
    [InlineData("<img src=a srcset='b 1x,c,d 2.5x, e,, f 10w 5h'>", "a b c,d e f")]
    [InlineData("<source srcset='no 0w, no 1x 1w, no 5h, no -1x, no 1.x, no (a, b), a 1e1x'>", "a")]
    [InlineData("<style>@import 'a'; /* url(no) */ p { x: URL( b ) }</style><p style='x: url(\"c\")'><script src=d>", "a b c d")]
    [InlineData("<form action=s?old><input name=q value='a é'><input type=radio name=no></form><input name=no>", "s?q=a+%C3%A9")]
    [InlineData("<form><select name=s><option>no<option selected value=2><option>no</select></form><form method=POST>", "page?s=2")]
    public void Assets_and_forms_are_followed_on_request(string html, string links) =>
        Assert.Equal(links, Samples.Read(html, settings: new() { Follow = LinkKinds.Assets | LinkKinds.Forms }).Listed());

    [Theory]
    [InlineData("", " <!doctype html><a href=a>", "a")]
    [InlineData("Content-Type: */*", "<a href=a>", "a")]
    [InlineData("X-Content-Type-Options: nosniff", "<a href=a>", "")]
    [InlineData("Content-Type: text/plain\nContent-Type: TEXT/HTML", "x<a href=a>", "a")]
    [InlineData("Content-Type: text/xml", "<r xmlns:h='http://www.w3.org/1999/xhtml'><h:a href='a'/><x:a href='no'/></r>", "a")]
    [InlineData("Content-Type: application/xhtml+xml", "<html><script src='x'/><![CDATA[><a href='no'/>]]><a href='a'/>", "a")]
    [InlineData("Link: <a,b>; title=\"x, <no>; rel=next\"; rel=\"next\", <no>; rel=preconnect\nRefresh: 1;c", "<p><base href=/>", "c a,b")]
    [InlineData("", "<?xml?><urlset><url><loc> a?b&amp;c&d </loc><image:loc>no</image:loc><x:link rel='alternate' href='e'/>", "a?b&c&d e")]
    [InlineData("Content-Type: text/html", "<s:sitemapindex><s:sitemap><s:loc><![CDATA[a?&amp;]]></s:loc>", "a?&amp;")]
    [InlineData("Content-Type: application/rss+xml", "<rss><link>a</link><guid>no</guid><guid>http://h/</guid>", "a http://h/")]
    [InlineData("Content-Type: text/xml", "<feed xml:base='x/'><link rel='self' href='no'/><entry xml:base='y/'><link href='a'/>", "x/y/a")]
    [InlineData("Content-Type: text/xml", "<!DOCTYPE x [<!ENTITY e SYSTEM 'file:///etc/passwd'>]><urlset><loc>&e;</loc>", "&e;")]
    [InlineData("Content-Type: text/plain", "http://h/a\r\n\r\nhttp://h/b", "http://h/a http://h/b")]
    [InlineData("Content-Type: text/plain", "http://h/a\nis a page", "")]
    public void Headers_sitemaps_and_feeds_have_links(string head, string body, string links) =>
        Assert.Equal(links, Samples.Read(body, head).Listed());

    [Theory]
    [InlineData("wetware: nofollow", false, true, false)]
    [InlineData("otherbot: noindex, nofollow", false, false, false)]
    [InlineData("otherbot: nofollow\nX-Robots-Tag: NoIndex", true, false, false)]
    [InlineData("otherbot: none, WetWare: noarchive, noindex", true, false, true)]
    [InlineData("max-snippet:-1 nofollow max-image-preview:none", false, true, false)]
    [InlineData("max-image-preview: none, unavailable_after: Fri, 25 Jun 2100 15:00:00 GMT, noarchive", false, false, true)]
    public void A_robots_header_applies_to_the_crawler_that_it_names(string header, bool noIndex, bool noFollow, bool noArchive)
    {
        var page = Samples.Read("<a href=a>", "X-Robots-Tag: " + header);
        Assert.Equal((noIndex, noFollow, noArchive, noFollow), (page.NoIndex, page.NoFollow, page.NoArchive, page.Links.Count == 0));
    }

    [Theory]
    [InlineData("<meta charset=cp1251><a href=\u00FF?\u00FF&#x4e2d;>", "%D1%8F?%FF%26%2320013%3B")]
    [InlineData("<?xml version='1.0' encoding='iso-8859-16'?><a href=\u00AA>", "%C8%98")]
    [InlineData("<meta charset=windows-31j><a title='\u0083' href='\u0083c?\u0083c'>", "%E3%83%84?%83c")]
    [InlineData("<meta charset=x-gbk><a href=\u00D6\u00D0?\u00D6\u00D0>", "%E4%B8%AD?%D6%D0")]
    [InlineData("<meta charset=sjis><a href=\u00EE\u00E0>", "%E9%AB%99")]
    [InlineData("<meta charset=iso-2022-kr><a href=no>", "")]
    public void A_path_is_utf8_and_a_query_has_the_encoding_of_its_page(string bytes, string links) =>
        Assert.Equal(links, Samples.Read(Encoding.Latin1.GetBytes(bytes), "Content-Type: text/html").Listed());

    [Fact]
    public void A_page_tells_its_title_language_and_canonical_url()
    {
        var page = Samples.Read("<html lang=de-CH><svg><title>no</title></svg><title>&check; &notit</title><link rel=canonical href=/c>");
        Assert.Equal(("✓ ¬it", "de-ch", "http://site.example/c", "utf-8"), (page.Title, page.Language, page.Canonical, page.Charset));
    }

    [Fact]
    public void A_long_base_does_not_multiply_the_memory_of_links()
    {
        var page = Samples.Read(
            $"<base href=/{new string('x', 4000)}/>" + string.Concat(Enumerable.Range(0, 20_000).Select(n => $"<a href={n}>"))
        );
        Assert.InRange(page.Links.Sum(link => link.Text.Length), 1, Limits.LinkCharactersPerPageMax);
        Assert.Equal(20_000, page.Links.Count + page.LinksCut);
    }

    [Fact]
    public void A_long_referrer_does_not_multiply_the_memory_of_links()
    {
        var page = new Pages.PageDraft(Samples.Url($"http://site.example/{new string('x', 4000)}"), FetchSettings.Default);
        Array.ForEach([.. Enumerable.Range(0, 20_000)], n => page.Add(LinkKinds.Pages, $"/{n}"));
        Assert.InRange(page.Finish().Links.Count * 4000, 1, Limits.LinkCharactersPerPageMax);
    }

    [Theory]
    [InlineData("User-agent: *\nDisalow: /a", "/a", true, false)]
    [InlineData("useragent *\ndisallow /a", "/a", true, false)]
    [InlineData("User-agent: *\nDisallow: /\nAllow: /a/index.html", "/a/", false, true)]
    [InlineData("User-agent: *\nDisallow: /a", "/%61", false, true)]
    [InlineData("User-agent: *\nDisallow: /a%2a", "/a*", false, true)]
    [InlineData("User-agent: *\nCrawl-delay: 1\nUser-agent: other\nDisallow: /a", "/a", false, false)]
    public void Google_reads_some_robots_files_differently(string file, string path, bool rfc, bool google) =>
        Assert.Equal(
            [rfc, google],
            Enum.GetValues<RobotsDialect>()
                .Select(dialect => RobotsParser.Parse(Encoding.UTF8.GetBytes(file), "wetware", dialect).Allows(path))
        );
}
