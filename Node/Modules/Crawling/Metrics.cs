using System.Diagnostics.Metrics;
using Wetware.Core;
using Wetware.Protocol.Crawls;

namespace Wetware.Host.Services.Crawling;

/// <summary>The metrics of crawls.</summary>
internal static class Metrics
{
    public static Counter<long> PagesRetried { get; } =
        WetwareTelemetry.Meter.CreateCounter<long>(
            "wetware.crawl.retries",
            "{visit}",
            "Visits of this node without a result. Their URLs are visited again."
        );

    public static Counter<long> DescriptorWaits { get; } =
        WetwareTelemetry.Meter.CreateCounter<long>(
            "wetware.crawl.descriptor_waits",
            "{wait}",
            "Pauses of new requests because this node has few file descriptors left."
        );

    public static Counter<long> PagesFetched { get; } =
        WetwareTelemetry.Meter.CreateCounter<long>("wetware.crawl.results", "{page}", "Results of this node's visits, by outcome.");

    public static Counter<long> BytesFetched { get; } =
        WetwareTelemetry.Meter.CreateCounter<long>("wetware.crawl.bytes", "By", "Decompressed bodies of this node's results.");

    private static UpDownCounter<long> Waiting { get; } =
        WetwareTelemetry.Meter.CreateUpDownCounter<long>("wetware.crawl.waiting", "{url}", "URLs that wait in the frontiers.");

    private static UpDownCounter<long> Hosts { get; } =
        WetwareTelemetry.Meter.CreateUpDownCounter<long>("wetware.crawl.hosts", "{host}", "Hosts in the frontiers.");

    /// <summary>
    /// Updates the gauges from a crawl's previous status to its new one. Null stands for a crawl that is not included in the gauges.
    /// </summary>
    public static void Move(CrawlStatus? before, CrawlStatus? after)
    {
        Waiting.Add((long)(after?.Waiting ?? 0) - (long)(before?.Waiting ?? 0));
        Hosts.Add((long)(after?.HostCount ?? 0) - (before?.HostCount ?? 0));
    }
}
