using System.Globalization;
using System.Text.Json.Nodes;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Export;

/// <summary>Formats a result as one line with its line end. JSON Lines and CSV (RFC 4180) have the same fields.</summary>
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

    public static string CsvHeader => $"offset,{string.Join(',', s_fields.Select(one => one.Name))}\r\n";

    public static string Of(ResultFormat format, ulong offset, PageItem item) =>
        format switch
        {
            ResultFormat.Jsonl => new JsonObject([
                new("offset", offset),
                .. s_fields.Select(one => KeyValuePair.Create(one.Name, one.Of(item))),
            ]).ToJsonString() + "\n",
            ResultFormat.Csv => $"{offset},{string.Join(',', s_fields.Select(one => Cell(one.Of(item)?.ToString() ?? "")))}\r\n",
            // A site must not be able to send commands to a terminal.
            _ => string.Concat(Text(item).Select(one => char.IsControl(one) ? ' ' : one)) + "\n",
        };

    private static string Text(PageItem item) =>
        $"{(item.Status == 0 ? "-" : item.Status), 3}  {item.Outcome, -7}  {item.Length, 8}  "
        + $"{item.Url}{(item.Error.Length > 0 ? "  " + item.Error : "")}{(item.Title.Length > 0 ? "  " + item.Title : "")}"
        + $"{(item.IsBodyCut ? "  [body cut]" : "")}{(item.LinksCut > 0 ? $"  [{item.LinksCut} links cut]" : "")}"
        + $"{(item.ExtractError.Length > 0 ? $"  [{item.ExtractError}]" : "")}";

    private static string Cell(string text)
    {
        // A site must not be able to put a formula into a spreadsheet.
        text =
            text is ['=' or '+' or '-' or '@' or '\t' or '\r', ..] && !double.TryParse(text, CultureInfo.InvariantCulture, out _)
                ? "'" + text
                : text;
        return text.AsSpan().ContainsAny(",\"\r\n") ? $"\"{text.Replace("\"", "\"\"", StringComparison.Ordinal)}\"" : text;
    }

    private static string Date(ulong milliseconds) =>
        DateTimeOffset.FromUnixTimeMilliseconds((long)milliseconds).ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);
}
