using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Wetware.Crawler.Scraping;

namespace Wetware.Crawler.Fetch;

/// <summary>
/// Calls the application's handler for each page, with a timeout. A handler's failure affects only that page. Safe for concurrent use.
/// </summary>
internal sealed class HandlerProcessor(PageHandler handler, TimeSpan timeout, TimeProvider time) : IItemProcessor
{
    public async ValueTask<ItemExtract> ProcessAsync(UrlTask task, Visit visit, CancellationToken cancellationToken)
    {
        if (task.IsSitemap || task.SitemapLevel > 0)
        {
            return ItemExtract.None;
        }

        // Copy the body, because the handler can outlive the visit, whose buffer is then reused.
        var page = new FetchedPage(task.Url, task.Depth, visit with { Body = visit.Body.ToArray(), Exchanges = [] });
        using var deadline = new FetchDeadline(timeout, time, cancellationToken);
        var token = deadline.Token;
        try
        {
            var call = Task.Run(() => handler(page, token).AsTask(), token);
            return Read(await call.WaitAsync(token).ConfigureAwait(false), visit.FinalUrl);
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
        {
            return new ItemExtract(
                "",
                token.IsCancellationRequested
                    ? string.Create(CultureInfo.InvariantCulture, $"the page handler took longer than {timeout.TotalSeconds} s")
                    : $"the page handler failed: {failure.Message}"
            );
        }
        catch (Exception failure) when (failure is not OperationCanceledException)
        {
            throw new OperationCanceledException(failure.Message, failure, cancellationToken);
        }
    }

    private static ItemExtract Read(PageOutput output, CanonicalUrl page)
    {
        var (items, links) = (new ItemList(), new List<ScoredLink>());
        foreach (var item in output.Items)
        {
            items.Add(
                JsonSerializer.SerializeToNode(item, JsonSerializerOptions.Web) as JsonObject
                    ?? throw new InvalidDataException("an item is not a JSON object")
            );
        }

        foreach (var link in output.Links.Count <= Limits.LinksMax ? output.Links : throw new InvalidDataException("it has too many links"))
        {
            if (CanonicalUrl.TryResolve(page, link, out var url))
            {
                links.Add(new(url, null));
            }
        }

        var error = links.Count < output.Links.Count ? "a link of the page handler is not an http or https URL" : "";
        return new ItemExtract("", error) { Items = items.Items, Links = links };
    }
}
