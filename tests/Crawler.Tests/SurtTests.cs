using Wetware.Crawler.Urls;

namespace Wetware.Crawler.Tests;

/// <summary>The keys of an index are those that replay tools look for.</summary>
public class SurtTests
{
    [Theory]
    [InlineData("https://www2.Example.org:8443/A/?b=2&a", "org,example:8443)/a?a&b=2")]
    [InlineData("http://example.org./a//b///?", "org,example)/a/b")]
    [InlineData("http://example.org/a%2Fb%3A%5B1%5D%2C%20%C3%A9", "org,example)/a/b:[1],%20%c3%a9")]
    [InlineData("http://example.org/%252e/100%/%23", "org,example)/100%25/%23")]
    [InlineData("http://example.org/?z=a%26b%3D1&q=%22x%22&a-b&a=1", "org,example)/?a=1&a-b&b=1&q=\"x\"&z=a")]
    [InlineData("http://example.org/?PHPSESSID=0123456789ABCDEF0123456789abcdef", "org,example)/")]
    [InlineData("http://example.org/?b=1&sid=0123456789abcdef0123456789abcdef&a=1", "org,example)/?a=1&b=1")]
    [InlineData("http://example.org/?b=1&jsessionid=0123456789abcdef0123456789abcdef", "org,example)/?&b=1")]
    [InlineData("http://example.org/?CFID=1&CFTOKEN=2&sid=7", "org,example)/?sid=7")]
    [InlineData("http://example.org/(S(0123456789abcdefghijklmn))/a.aspx", "org,example)/a.aspx")]
    public void A_URL_has_its_key(string url, string key) => Assert.Equal(key, Surt.Of(Samples.Url(url)));
}
