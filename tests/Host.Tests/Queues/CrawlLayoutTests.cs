using Microsoft.Extensions.Time.Testing;
using Wetware.Host.Services.Crawling;
using Wetware.Protocol.Crawls;

namespace Wetware.Host.Tests.Queues;

/// <summary>
/// Crawls coordinate their requests to a web host through keys only while another crawl has a different layout: another grouping of hosts
/// by domain, or another number of partitions.
/// </summary>
public sealed class CrawlLayoutTests
{
    [Fact]
    public void A_crawl_with_other_lanes_is_remembered_after_its_end()
    {
        var (time, plain) = (new FakeTimeProvider(), new CrawlRequest([]));
        var layouts = new CrawlLayouts(time);
        layouts.Begin(1, plain);
        Assert.Equal((double.PositiveInfinity, 0), (layouts.SinceOther(plain), layouts.SinceOther(plain with { Partitions = 2 })));
        layouts.Begin(2, plain with { ByDomain = true });
        layouts.Stop(2);
        time.Advance(TimeSpan.FromSeconds(31));
        Assert.Equal(31_000, layouts.SinceOther(plain));
    }
}
