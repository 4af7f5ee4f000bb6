using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Wetware.Cli.Export;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Crawling;

/// <summary>
/// The values of one row in field order, read from a crawl result or from an output file. A missing or blank value becomes an empty string.
/// </summary>
internal sealed class Row(IEnumerable<string> cells)
{
    public string[] Values { get; } = [.. cells.Select(static cell => IsBlank(cell) ? "" : CsvCells.Trim(cell))];

    public long Digest => DigestOf(string.Join('\0', Values));

    /// <summary>
    /// The fields that are compared. If the user extracts no fields, each page is one row with two values: its title, and the item that an
    /// extraction program (<c>--rom</c>) has made of it.
    /// </summary>
    public static IReadOnlyList<string> NamesOf(IReadOnlyList<string> fields) => fields.Count > 0 ? fields : ["title", "item"];

    public static List<Row> Of(PageItem page, IReadOnlyList<string> fields) =>
        fields.Count > 0
            ?
            [
                .. page
                    .Items.Select(static item => JsonNode.Parse(item)!)
                    .Select(item => new Row(fields.Select(name => ResultWriter.Cell(item[name])))),
            ]
        : page.Outcome is PageOutcome.Page or PageOutcome.Unchanged ? [new([page.Title, page.Extracted])]
        : [];

    /// <summary>Whether a cell has only white space, or a list or an object without content.</summary>
    public static bool IsBlank(string cell) =>
        string.IsNullOrWhiteSpace(cell) || (cell is ['[', .., ']'] or "{}" && cell.AsSpan().Trim("[]{}\", ").IsEmpty);

    /// <summary>
    /// Hashes a text without its apostrophes, so that a value matches its CSV form, which can have an apostrophe in front to disable
    /// formulas.
    /// </summary>
    public static long DigestOf(string text) =>
        BitConverter.ToInt64(SHA256.HashData(MemoryMarshal.AsBytes(text.Replace("'", "", StringComparison.Ordinal).AsSpan())));
}
