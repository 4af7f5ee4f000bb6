using System.Buffers;
using System.Globalization;
using Wetware.Crawler.Scraping;

namespace Wetware.Crawler.Fetch;

/// <summary>
/// Applies a crawl's CSS selectors and JSONPaths to each HTML or JSON page, with a timeout. A failure affects only its page. Safe for
/// concurrent use.
/// </summary>
internal sealed class SelectorProcessor(Scraper scraper, TimeSpan timeout, TimeProvider time) : IItemProcessor, IDisposable
{
    /// <summary>The prefix of the error for a page whose extraction timed out. It may succeed on a node with less load.</summary>
    public const string TooSlow = "extraction took longer than";

    /// <summary>The error for a page whose extraction ran out of memory. It may succeed on a node with more free memory.</summary>
    public const string OutOfMemory = "extraction ran out of memory";

    public const string BodyCut = "the body is cut, so its items could be wrong";

    public const string NoBody = "the response has no content";

    /// <summary>Limits concurrent extractions, because each occupies a thread and holds a DOM tree.</summary>
    private readonly SemaphoreSlim _slots = new(Environment.ProcessorCount);
    private readonly ArrayPool<char> _texts = ArrayPool<char>.Create(Limits.SmallBodyBytesMax, Environment.ProcessorCount);

    public async ValueTask<ItemExtract> ProcessAsync(UrlTask task, Visit visit, CancellationToken cancellationToken)
    {
        var type = visit.MediaType;
        var start = visit.Body.Span.TrimStart(" \t\r\n"u8);
        var isBlank = start.IsEmpty && (type is "" || ContentType.IsHtml(type) || (scraper.ReadsJson && ContentType.IsJson(type)));

        // Also accept text or HTML that starts like JSON, because many servers send JSON with the wrong content type.
        var mayBeJson =
            scraper.ReadsJson
            && (ContentType.IsJson(type) || (type is "text/plain" or "text/html" && start is [(byte)'{' or (byte)'[', ..]));
        if (task.IsSitemap || task.SitemapLevel > 0 || !(ContentType.IsHtml(type) || mayBeJson || isBlank))
        {
            return ItemExtract.None;
        }

        if (visit.IsCut || isBlank)
        {
            return new ItemExtract("", visit.IsCut ? BodyCut : NoBody);
        }

        await _slots.WaitAsync(cancellationToken).ConfigureAwait(false);

        // Decode into a pooled buffer. As a string, each large page would bring the next full garbage collection closer.
        var room = _texts.Rent(visit.Body.Length);
        try
        {
            using var deadline = new FetchDeadline(timeout, time, cancellationToken);
            if (
                mayBeJson
                && scraper.ReadJson(visit.ReadText(room), deadline.Token) is var json
                && (json is not null || type != "text/html")
            )
            {
                return json ?? new ItemExtract("", "the response is not valid JSON");
            }

            var html = type == "text/html" ? visit.ReadText(room) : XhtmlText.AsHtml(visit.ReadText()).AsMemory();
            return scraper.Read(html, visit.FinalUrl, deadline.Token);
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
        {
            return new ItemExtract(
                "",
                failure is OperationCanceledException ? string.Create(CultureInfo.InvariantCulture, $"{TooSlow} {timeout.TotalSeconds} s")
                    : failure is OutOfMemoryException ? OutOfMemory
                    : $"the page cannot be parsed: {failure.Message}"
            );
        }
        finally
        {
            _texts.Return(room);
            _slots.Release();
        }
    }

    public void Dispose() => _slots.Dispose();
}
