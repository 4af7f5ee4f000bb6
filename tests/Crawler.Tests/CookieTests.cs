using Wetware.Crawler.Fetch;

namespace Wetware.Crawler.Tests;

/// <summary>Cookies last as long as RFC 6265 says.</summary>
public class CookieTests
{
    [Theory]
    [InlineData("a=1; expires=Thursday, 01-Jan-60 00:00:00 GMT", "a=1")]
    [InlineData("a=1; expires=Thursday, 01-Jan-70 00:00:00 GMT", "")]
    [InlineData("a=1; expires=Thu, 01 Jan 1970 00:00:01 UTC", "")]
    [InlineData("a=1; expires=Sun Nov  6 8:49:37 1994", "")]
    [InlineData("a=1; expires=6th November 1994 08:49:37", "")]
    [InlineData("a=1; expires=31 Feb 1994 08:49:37", "a=1")]
    [InlineData("a=1; expires=6 Nov 1994", "a=1")]
    [InlineData("a=1; Max-Age=3153600000; expires=Thu, 01 Jan 1970 00:00:01 GMT", "a=1")]
    [InlineData("a=1; Max-Age=-3153600000", "")]
    [InlineData("a=1\t; Path=/", "a=1")]
    [InlineData("a=1\u0001", "")]
    public void A_cookie_is_kept_or_dropped(string header, string sent)
    {
        var (jar, url) = (new CookieJar([], new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero)), Samples.Url("http://site.example/"));
        jar.Take(url, new([("Set-Cookie", header)]));
        Assert.Equal(sent, jar.HeaderFor(url));
    }
}
