namespace Wetware.Protocol.Crawls;

/// <summary>
/// Keeps crawls out of the HTTP ports of nodes. A crawl that may reach internal addresses sends this header, which no setting removes, and
/// nodes refuse it. Unlike a list of ports, that also protects other nodes of the host, and leaves the pages of an embedding application
/// open.
/// </summary>
internal static class CrawlMark
{
    public const string Header = "Wetware-Crawl";
}
