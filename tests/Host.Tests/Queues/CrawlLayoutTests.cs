using Wetware.Host.Services.Crawling;
using Wetware.Protocol.Crawls;

namespace Wetware.Host.Tests.Queues;

/// <summary>Crawls take turns by keys only while another one has other lanes.</summary>
public sealed class CrawlLayoutTests
{
    [Fact]
    public void A_crawl_with_other_lanes_counts_until_its_last_delay_is_over()
    {
        var (time, plain) = (new Later(), new CrawlRequest([]));
        var layouts = new CrawlLayouts(time);
        layouts.Begin(1, plain);
        Assert.Equal((false, true), (layouts.HasOther(plain), layouts.HasOther(plain with { Partitions = 2 })));
        layouts.Begin(2, plain with { ByDomain = true });
        layouts.Stop(2);
        time.Seconds = 30;
        Assert.True(layouts.HasOther(plain));
        time.Seconds = 31;
        Assert.False(layouts.HasOther(plain));
    }

    private sealed class Later : TimeProvider
    {
        public long Seconds { get; set; }

        public override long TimestampFrequency => 1;

        public override long GetTimestamp() => Seconds;
    }
}
