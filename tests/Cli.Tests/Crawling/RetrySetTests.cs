using Wetware.Cli.Crawling;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Tests.Crawling;

/// <summary>A page whose extraction timed out on a busy host is fetched again by a retry, so that it still gets its row.</summary>
public class RetrySetTests
{
    [Fact]
    public void A_slow_page_behind_a_redirect_is_lost_and_its_target_is_fetched_again()
    {
        var request = new CrawlRequest([]) { Extract = new() { Parts = PageParts.Text } };
        var slow = new PageItem
        {
            Url = "http://site.example/old",
            FinalUrl = "http://site.example/new",
            Outcome = PageOutcome.Page,
            ExtractError = "extraction took longer than 10 s",
        };
        var target = slow with { Url = slow.FinalUrl, ExtractError = "" };
        var retries = new RetrySet();
        retries.Take(slow, isRetried: true);
        retries.Take(target with { Outcome = PageOutcome.Refused }, isRetried: false);

        Assert.True(new MissingRows(request).Judge(slow)?.IsLost);
        Assert.Equal(slow.Url, Assert.Single(retries.Begin(request)).Url);
        Assert.True(retries.Take(target, isRetried: false));
    }
}
