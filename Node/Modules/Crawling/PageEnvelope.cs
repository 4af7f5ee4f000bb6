using System.Globalization;
using System.Text;
using Wetware.Crawler;

namespace Wetware.Host.Services.Crawling;

/// <summary>
/// The input for a crawl's program: lines "name: value", an empty line, and the unchanged body. See docs/reference/crawler.md.
/// </summary>
internal static class PageEnvelope
{
    /// <summary>Converts a text body to UTF-8, and sets the charset of its content type. Other bodies stay as they are.</summary>
    public static Visit InUtf8(Visit visit) =>
        visit.MediaType is var type
        && (
            type.StartsWith("text/", StringComparison.Ordinal) || type.EndsWith("json", StringComparison.Ordinal) || ContentType.IsXml(type)
        )
            ? visit with
            {
                Body = Encoding.UTF8.GetBytes(visit.ReadText()),
                ContentType = type + "; charset=utf-8",
            }
            : visit;

    public static byte[] Encode(UrlTask task, Visit visit)
    {
        var head = new StringBuilder();
        Add("url", task.Url.Text);
        Add("final-url", visit.FinalUrl.Text);
        Add("status", visit.Status.ToString(CultureInfo.InvariantCulture));
        Add("content-type", visit.ContentType ?? string.Empty);
        Add("depth", task.Depth.ToString(CultureInfo.InvariantCulture));
        Add("fetched-at", visit.FetchedAt.ToString(CultureInfo.InvariantCulture));
        Add("length", visit.Body.Length.ToString(CultureInfo.InvariantCulture));
        return [.. Encoding.UTF8.GetBytes(head.Append('\n').ToString()), .. visit.Body.Span];

        // Line breaks in values are replaced, so that a web server cannot inject lines.
        void Add(string name, string value) => head.Append(name).Append(": ").Append(value.ReplaceLineEndings(" ")).Append('\n');
    }
}
