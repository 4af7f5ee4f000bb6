using System.Text.Json.Nodes;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Export;

/// <summary>
/// Formats the results of a crawl: a line for each URL, or for each item (a record that was extracted from a page). An item's line begins
/// with the URL of its page, unless the item has its own field "url".
/// </summary>
/// <param name="format">The format.</param>
/// <param name="csv">The kind of CSV.</param>
/// <param name="fields">
/// The names of the fields that the crawl extracts. Empty if custom code makes the items, because its fields are not known. CSV then has
/// each item as JSON in one column.
/// </param>
/// <param name="isItems">Whether to write a line for each item, instead of one for each URL.</param>
internal sealed class ResultWriter(ResultFormat format, CsvMode csv, IReadOnlyList<string> fields, bool isItems)
{
    private const string Url = "url";
    private readonly string[] _columns =
        fields.Count == 0 ? [Url, "item"]
        : fields.Contains(Url, StringComparer.Ordinal) ? [.. fields]
        : [Url, .. fields];

    public string Header => format != ResultFormat.Csv ? "" : CsvText.Header(isItems ? _columns : ResultLines.Columns, csv);

    public string Of(ulong offset, PageItem page) =>
        isItems ? string.Concat(page.Items.Select(item => Line(page, item))) : ResultLines.Of(format, csv, offset, page);

    /// <summary>
    /// Formats a value as a CSV cell. A list is written as a JSON array, so that its entries stay distinct whatever characters they
    /// contain.
    /// </summary>
    public static string Cell(JsonNode? value) =>
        value is JsonObject or JsonArray ? value.ToJsonString(ResultLines.Readable) : value?.ToString() ?? "";

    private string Line(PageItem page, string json)
    {
        var item = JsonNode.Parse(json)!.AsObject();
        if (!item.ContainsKey(Url))
        {
            item.Insert(0, Url, page.FinalUrl);
        }

        return format != ResultFormat.Csv
            ? item.ToJsonString() + "\n"
            : CsvText.Row(fields.Count == 0 ? [page.FinalUrl, json] : _columns.Select(name => Cell(item[name])), csv);
    }
}
