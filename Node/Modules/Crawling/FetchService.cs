using System.Net;
using Wetware.Client;
using Wetware.Core;
using Wetware.Crawler;
using Wetware.Crawler.Fetch;
using Wetware.Host.Sessions;
using Wetware.Protocol.Crawls;

namespace Wetware.Host.Services.Crawling;

/// <summary>
/// Sends the HTTP requests of WebAssembly programs. These requests share the memory and the sockets of this node's crawls.
/// </summary>
internal sealed class FetchService(CrawlBook book, Network network) : IDisposable
{
    private readonly SharedQuota _requests = new(ExceededLimit.Of(Limits.HttpRequestsMax), "HTTP requests in progress");

    /// <summary>
    /// The fetcher for all sessions that may reach only public addresses. Sessions that may reach more get their own, so that no connection
    /// is shared with them.
    /// </summary>
    private readonly Lazy<PoliteFetcher> _public = NewFetcher(book, network, []);

    private readonly Network _network = network;
    private readonly CrawlBook _book = book;

    public FetchServer NewServer(SessionRights rights)
    {
        var own = AddressesOf(rights) is [_, ..] addresses ? NewFetcher(_book, _network, addresses) : null;
        return new FetchServer(own ?? _public, ownsFetcher: own is not null, _book, _requests, rights);
    }

    public void Dispose()
    {
        if (_public.IsValueCreated)
        {
            _public.Value.Dispose();
        }
    }

    private static Lazy<PoliteFetcher> NewFetcher(CrawlBook book, Network network, string[] addresses) =>
        new(() =>
            new PoliteFetcher(new FetchSettings { MediaTypes = ["*/*"], AllowedNetworks = addresses }, book.Store, network, book.Store.Time)
        );

    /// <summary>
    /// The addresses, including private ones, that a session's HTTP grants name explicitly. Empty unless the session's account is an
    /// operator; the session itself may be restricted to fewer rights.
    /// </summary>
    private static string[] AddressesOf(SessionRights rights) =>
        rights.PartTexts.Count > 0
        && SessionGrant.Parse(rights.Describe(ServiceNames.MemberAdmin)).Allows(ServiceNames.MemberAdmin, GrantText.Change, "")
            ?
            [
                .. from text in rights.PartTexts
                from pattern in SessionGrant.Parse(text).PatternsOf(ServiceNames.Http, GrantText.Fetch)
                let url = CanonicalUrl.TryParse("http://" + pattern, out var parsed) ? parsed : null
                where url is not null
                from address in AddressGuard.AddressesIn(url.Host) ?? []
                from port in url.Port == 80 ? [80, 443] : new[] { url.Port }
                select new IPEndPoint(address, port).ToString(),
            ]
            : [];
}
