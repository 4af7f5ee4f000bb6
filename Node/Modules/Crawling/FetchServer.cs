using Wetware.Client;
using Wetware.Core;
using Wetware.Crawler;
using Wetware.Crawler.Fetch;
using Wetware.Host.Sessions;
using Wetware.Protocol;
using Wetware.Protocol.Crawls;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Host.Services.Crawling;

/// <summary>
/// Sends HTTP requests for one session. The session's grants name the web hosts that it may reach, such as <c>http=*.example.org</c>.
/// </summary>
internal sealed class FetchServer(Lazy<PoliteFetcher> fetcher, bool ownsFetcher, CrawlBook book, SharedQuota requests, SessionRights rights)
    : HttpService.IServer,
        IDisposable
{
    public async ValueTask FetchAsync(CallContext<HttpService.FetchParams.Reader, HttpService.FetchResults.Builder> call)
    {
        var text = PeerText.Read(call.Params.Url);
        var url = SiteAccess.CredentialsIn(text) is null
            ? CrawlRequests.TaskOf(new CrawlSeed(text)).Url
            : throw new WetwareException(FailureReason.Invalid, "the URL of a program cannot have a user or a password");
        rights.Require(ServiceNames.Http, GrantText.Fetch, HostPattern.NameOf(url.Host, url.Port));
        requests.Take(rights.Account, 1);
        try
        {
            using var memory = new BodyPermit(book.Budget, call.Cancellation) { Account = rights.Number };
            var visit = await fetcher.Value.FetchAsync(url, memory, call.Cancellation).ConfigureAwait(false);
            if (visit.Problem == FetchProblem.AddressForbidden)
            {
                throw new WetwareException(
                    FailureReason.Denied,
                    $"{url.Authority} is not public; an operator can name it: --grant http=ADDRESS:PORT"
                );
            }

            // Reserve the memory for a large body even if the page is small, because its extracted links can take as much as a large body.
            await memory.HoldAsync(isLarge: true).ConfigureAwait(false);
            Write(call.Results.InitResponse(), visit);
        }
        finally
        {
            requests.Return(rights.Account, 1);
        }
    }

    public void Dispose()
    {
        if (ownsFetcher && fetcher.IsValueCreated)
        {
            fetcher.Value.Dispose();
        }
    }

    private static void Write(HttpService.Response.Builder wire, Visit visit)
    {
        var page = PageReader.Read(visit, FetchSettings.Default);
        var location =
            visit.Status is >= 300 and < 400 && visit.Headers["Location"] is { } raw ? Crawler.Urls.Percent.EncodeOctets(raw) : null;
        var links = CanonicalUrl.TryResolve(visit.FinalUrl, location, out var target) ? [target] : page.Links;
        wire.Status = (ushort)visit.Status;
        wire.IsCut = visit.IsCut || page.LinksCut > 0;
        wire.IsTemporary = RetryPolicy.MayPass(visit);
        wire.SetUrl(visit.FinalUrl.Text);
        wire.SetError(PageReport.Explain(visit.Problem) + (visit.Cause.Length > 0 ? $": {visit.Cause}" : ""));
        wire.SetMediaType(visit.MediaType);
        wire.SetTitle(page.NoIndex ? "" : page.Title);
        wire.SetBody(visit.Body.Span);
        TextList.Write(wire.InitLinks(links.Count), [.. links.Select(static link => link.Text)]);
        TextList.Write(
            wire.InitHeaders(visit.Headers.Lines.Count),
            [.. visit.Headers.Lines.Select(static line => $"{line.Name}: {line.Value}")]
        );
    }
}
