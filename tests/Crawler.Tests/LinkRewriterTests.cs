using Wetware.Crawler.Encodings;
using Wetware.Crawler.Pages;

namespace Wetware.Crawler.Tests;

/// <summary>The references of a mirrored page lead to the copies.</summary>
public class LinkRewriterTests
{
    [Theory]
    [InlineData("<a HREF=a?x&amp;y#z>t</a><a href='#z'>", "<a href=\"copy/dir/a#z\">t</a><a href='#z'>")]
    [InlineData("<a href=/gone><a href=mailto:a@b>", "<a href=\"http://site.example/gone\"><a href=mailto:a@b>")]
    [InlineData("<base href=/b/><img srcset='a 1x, b 2x'>", "<base ><img srcset=\"copy/b/a 1x, copy/b/b 2x\">")]
    [InlineData("<script integrity=x src=/a>'<a href=/a>'</script>", "<script  src=\"copy/a\">'<a href=/a>'</script>")]
    [InlineData("<style>@import '/a';</style><p style=b:url(/b)>", "<style>@import 'copy/a';</style><p style=\"b:url(copy/b)\">")]
    [InlineData("<meta http-equiv=refresh content='0;URL=/a'>", "<meta http-equiv=refresh content=\"0; url=copy/a\">")]
    [InlineData("<img src=/blank data-src=/a><p data-src=/a>", "<img src=\"copy/a\" data-src=\"copy/a\"><p data-src=/a>")]
    [InlineData("<img data-srcset='/a 2x'>", "<img srcset=\"copy/a 2x\" data-srcset=\"copy/a 2x\">")]
    public void Only_references_change(string page, string copy) =>
        Assert.Equal(
            copy,
            new LinkRewriter(Samples.Url("http://site.example/dir/"), WebEncoding.Utf8, static url =>
                url.Path is "/gone" ? null : $"copy{url.Path}"
            ).RewritePage(page, Markup.Html)
        );
}
