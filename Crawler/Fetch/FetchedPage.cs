using System.ComponentModel;

namespace Wetware.Crawler.Fetch;

/// <summary>A page that a crawl has fetched with success, for a <see cref="PageHandler"/>. The handler may keep it.</summary>
/// <param name="Url">The URL that was requested.</param>
/// <param name="Depth">The number of links between a start URL and the page.</param>
/// <param name="Response">The last response, with its final URL, its headers and its decompressed body.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record FetchedPage(CanonicalUrl Url, uint Depth, Visit Response)
{
    /// <summary>The body as text, in the encoding that a browser would choose.</summary>
    public string Text => field ??= Response.ReadText();
}
