using Wetware.Cli.Crawling;

namespace Wetware.Cli.Tests.Parsing;

/// <summary>Quotes and comments in lists of URLs.</summary>
public sealed class UrlListTests
{
    [Theory]
    [InlineData("# shops\nhttps://a.example/ # one, two\nb.example # see https://c.example/")]
    [InlineData("name,url\nItem #1,https://a.example/\nItem #2,https://b.example/")]
    [InlineData("name,url\n\"two\nlines\",https://a.example/\nb,https://b.example/")]
    [InlineData("url,name\nhttps://a.example/,\"stray\n\"https://b.example/\",b")]
    [InlineData("id,url,name\n1,https://a.example/,\"stray\n\"2\",https://b.example/,b")]
    public void No_URL_is_lost_or_added(string text) =>
        Assert.Equal(["https://a.example/", "https://b.example/"], new UrlList("urls", Assert.Fail).Read(text.Split('\n')));
}
