using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Export;

/// <summary>
/// Formats a crawl result as one line, including the line break. CSV has the same fields as JSON Lines, except <c>items</c>, <c>targets</c>
/// and <c>linksSkipped</c>.
/// </summary>
internal static class ResultLines
{
    private static readonly (string Name, Func<PageItem, JsonNode?> Of)[] s_fields =
    [
        ("url", item => item.Url),
        ("finalUrl", item => item.FinalUrl),
        ("outcome", item => item.Outcome.ToString()),
        ("status", item => item.Status),
        ("depth", item => item.Depth),
        ("title", item => item.Title),
        ("contentType", item => item.ContentType),
        ("charset", item => item.Charset),
        ("language", item => item.Language),
        ("canonical", item => item.Canonical),
        ("length", item => item.Length),
        ("bodyCut", item => item.IsBodyCut),
        ("sha256", item => Convert.ToHexStringLower(item.ContentHash.Span)),
        ("links", item => item.Links),
        ("linksCut", item => item.LinksCut),
        ("noIndex", item => item.NoIndex),
        ("noFollow", item => item.NoFollow),
        ("noArchive", item => item.NoArchive),
        ("etag", item => item.ETag),
        ("lastModified", item => item.LastModified),
        ("unchangedSince", item => item.UnchangedSince > 0 ? Date(item.UnchangedSince) : null),
        ("redirects", item => item.Redirects),
        ("attempts", item => item.Attempts),
        ("fetchedAt", item => Date(item.FetchedAt)),
        ("elapsedMs", item => item.ElapsedMilliseconds),
        ("error", item => item.Error),
        ("referrer", item => item.Referrer),
        ("item", item => item.Extracted.Length > 0 ? item.Extracted : null),
        ("itemError", item => item.ExtractError.Length > 0 ? item.ExtractError : null),
    ];

    /// <summary>Serializer options with minimal escaping, for JSON inside a CSV cell. Control characters are still escaped.</summary>
    public static JsonSerializerOptions Readable { get; } = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static IEnumerable<string> Columns => s_fields.Select(one => one.Name).Prepend("offset");

    public static string Of(ResultFormat format, CsvMode csv, ulong offset, PageItem item) =>
        format switch
        {
            ResultFormat.Jsonl => new JsonObject([
                new("offset", offset),
                .. s_fields.Select(one => KeyValuePair.Create(one.Name, one.Of(item))),
                .. Lists(item),
            ]).ToJsonString() + "\n",
            ResultFormat.Csv => $"{offset},{CsvText.Row(s_fields.Select(one => one.Of(item)?.ToString() ?? ""), csv)}",
            // Replace control characters, so that a site cannot send escape sequences to the terminal.
            _ => string.Concat(Text(item).Select(one => char.IsControl(one) ? ' ' : one)) + "\n",
        };

    private static IEnumerable<KeyValuePair<string, JsonNode?>> Lists(PageItem item)
    {
        if (item.Items.Count > 0)
        {
            yield return new("items", new JsonArray([.. item.Items.Select(static one => JsonNode.Parse(one))]));
        }

        if (item.Targets.Count > 0)
        {
            yield return new("targets", new JsonArray([.. item.Targets.Select(static one => (JsonNode)one)]));
        }

        if (item.Skipped != default)
        {
            yield return new("linksSkipped", JsonSerializer.SerializeToNode(item.Skipped, JsonSerializerOptions.Web));
        }
    }

    private static string Text(PageItem item) =>
        $"{(item.Status == 0 ? "-" : item.Status), 3}  {item.Outcome, -7}  {item.Length, 8}  "
        + $"{item.Url}{(item.Error.Length > 0 ? "  " + item.Error : "")}{(item.Title.Length > 0 ? "  " + item.Title : "")}"
        + $"{(item.IsBodyCut ? "  [body cut]" : "")}{(item.LinksCut > 0 ? $"  [{item.LinksCut} links cut]" : "")}"
        + (item.NoFollow ? "  [nofollow]" : "")
        + $"{(item.ExtractError.Length > 0 ? $"  [{item.ExtractError}]" : "")}";

    private static string Date(ulong milliseconds) =>
        DateTimeOffset.FromUnixTimeMilliseconds((long)milliseconds).ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);
}
