using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Crawling;

/// <summary>A line of the list of URLs that are missing from a crawl's output, or are incomplete in it.</summary>
internal sealed record MissingUrl(string Url, int Status, MissingKind Kind, string Reason, string Referrer)
{
    public MissingUrl(PageItem item, MissingKind kind, string reason)
        : this(item.Url, item.Status, kind, reason, item.Referrer) { }

    public bool IsLost => Kind >= MissingKind.Outage;
}
