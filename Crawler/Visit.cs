using System.ComponentModel;
using Wetware.Crawler.Fetch;

namespace Wetware.Crawler;

/// <summary>The outcome of visiting a URL and following its redirects.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Visit
{
    /// <summary>
    /// The URL at which the visit ended: the target of the redirects, or the URL itself. It can be a redirect's target that was not
    /// requested, for example because it is out of scope.
    /// </summary>
    public required CanonicalUrl FinalUrl { get; init; }

    /// <summary>Why there is no page, if the status does not say it.</summary>
    public FetchProblem Problem { get; init; }

    /// <summary>The status of the last response; 0 if there was no response.</summary>
    public int Status { get; init; }

    /// <summary>The number of redirects that were followed.</summary>
    public int Redirects { get; init; }

    /// <summary>The Content-Type header of the last response; for a compressed sitemap, the type of its content.</summary>
    public string? ContentType { get; init; }

    /// <summary>The headers of the response.</summary>
    public ResponseHeaders Headers { get; init; } = ResponseHeaders.None;

    /// <summary>Whether the body is incomplete: it exceeded a limit, or the server seems to have sent only a part of it.</summary>
    public bool IsCut { get; init; }

    /// <summary>The pause before a retry that the server asked for; 0 if it did not ask.</summary>
    public ulong RetryAfterMilliseconds { get; init; }

    /// <summary>The decompressed body, or the part that was read.</summary>
    public ReadOnlyMemory<byte> Body { get; init; }

    /// <summary>The start of the visit, in Unix milliseconds.</summary>
    public ulong FetchedAt { get; init; }

    /// <summary>The duration of the visit, in milliseconds.</summary>
    public uint ElapsedMilliseconds { get; init; }

    /// <summary>The data that was extracted from the page, if the crawl has a program, selectors or a handler for that.</summary>
    public ItemExtract Extract { get; init; } = ItemExtract.None;

    /// <summary>Whether the server returned a page.</summary>
    public bool IsPage => Problem == FetchProblem.None && Status is >= 200 and < 300;

    /// <summary>The media type that the server named, or else the one that the body shows.</summary>
    public string MediaType => Crawler.ContentType.Sniff(ContentType, Body.Span, Headers.ForbidsSniffing);

    /// <summary>Whether one of the redirects was temporary.</summary>
    internal bool IsRedirectTemporary { get; init; }

    /// <summary>What has caused the problem, if more is known than its kind.</summary>
    internal string Cause { get; init; } = "";

    /// <summary>The requests and responses of this visit, if the crawl keeps an archive.</summary>
    internal IReadOnlyList<Exchange> Exchanges { get; init; } = [];

    /// <summary>The body as text, in the encoding that a browser would choose.</summary>
    internal string ReadText() => DetectEncoding().Decode(Body.Span);

    /// <summary>Like the other overload, but decodes into a buffer that has at least as many characters as the body has bytes.</summary>
    internal ReadOnlyMemory<char> ReadText(char[] room)
    {
        var text = DetectEncoding().Decode(Body.Span, room);
        text.CopyTo(room);
        return room.AsMemory(0, text.Length);
    }

    /// <summary>The visit that ended at a URL with a response, after a number of redirects.</summary>
    internal static Visit Of(CanonicalUrl url, FetchResponse response, int redirects) =>
        new()
        {
            FinalUrl = url,
            Problem = response.Problem,
            Cause = response.Cause,
            Status = response.Status,
            Redirects = redirects,
            ContentType = response.ContentType,
            Headers = response.Headers,
            RetryAfterMilliseconds = response.RetryAfterMilliseconds,
            Body = response.Body,
            IsCut = response.IsCut,
        };

    /// <summary>The outcome of a URL that gets no request, because the crawl does not wait any longer for its host.</summary>
    internal static Visit HostDown(CanonicalUrl url, string cause, ulong at) =>
        new()
        {
            FinalUrl = url,
            Problem = FetchProblem.HostDown,
            Cause = cause,
            FetchedAt = at,
        };

    private Encodings.WebEncoding DetectEncoding() =>
        Charset.Detect(
            Body.Span,
            // JSON is always UTF-8 (RFC 8259, section 8.1), unless the Content-Type header names another charset.
            Crawler.ContentType.CharsetOf(ContentType) ?? (Crawler.ContentType.IsJson(MediaType) ? "utf-8" : null),
            MediaType == "text/html"
        );
}
