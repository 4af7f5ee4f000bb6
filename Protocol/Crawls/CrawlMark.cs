namespace Wetware.Protocol.Crawls;

/// <summary>
/// Keeps crawls out of the HTTP ports of nodes. A crawl that may reach internal addresses sends this header, which no setting removes, and
/// nodes refuse it. Unlike a list of blocked ports, the header also protects other nodes on the same host, and leaves the pages of an
/// embedding application open to crawls.
/// </summary>
internal static class CrawlMark
{
    public const string Header = "Wetware-Crawl";
}
