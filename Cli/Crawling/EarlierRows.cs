using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Wetware.Cli.Export;

namespace Wetware.Cli.Crawling;

/// <summary>
/// A summary of the rows in the output file of an earlier run, in total and for each URL. It holds digests, so its size does not depend on
/// the values.
/// </summary>
internal sealed class EarlierRows
{
    /// <summary>
    /// The longest CSV record, in characters. It exceeds the size of everything that can be extracted from one page, so a longer record
    /// means an unclosed quote.
    /// </summary>
    private const int RecordCharactersMax = 16 << 20;

    /// <summary>The most lines, such as a title, that can precede the CSV header.</summary>
    private const int PreambleLinesMax = 10;

    private readonly Dictionary<long, PageRows> _pages = [];
    private readonly IReadOnlyList<string> _fields;

    private EarlierRows(IReadOnlyList<string> fields) => (_fields, Totals) = (fields, new(Row.NamesOf(fields)));

    public RowTotals Totals { get; }

    /// <summary>The pages that have led to the rows; null unless a complete run has recorded them.</summary>
    public IndexPages? Indexes { get; private init; }

    /// <summary>
    /// The number of URLs with rows. It is 0 if the user extracts a field named "url", which replaces the column with the page's URL.
    /// </summary>
    public int Pages => _pages.Count;

    /// <summary>Reads the file of an earlier run. Returns null if it cannot be parsed as rows in this format.</summary>
    /// <param name="path">The file.</param>
    /// <param name="format">CSV or JSON Lines.</param>
    /// <param name="fields">The names of the fields that the present crawl extracts. Other fields in the file are ignored.</param>
    public static EarlierRows? Read(string path, ResultFormat format, IReadOnlyList<string> fields)
    {
        var (rows, lines) = (new EarlierRows(fields) { Indexes = IndexPages.Read(path) }, File.ReadLines(path));
        try
        {
            foreach (var record in format == ResultFormat.Csv ? CsvRecords(lines) : JsonRecords(lines))
            {
                rows.Add(record);
            }

            return rows;
        }
        catch (Exception failure) when (failure is JsonException or InvalidDataException or InvalidOperationException or ArgumentException)
        {
            return null;
        }
    }

    /// <summary>The rows of a URL; null if it has none.</summary>
    public PageRows? Of(string url) => _pages.TryGetValue(Row.DigestOf(url), out var rows) ? rows : null;

    private static IEnumerable<Func<string, string>> JsonRecords(IEnumerable<string> lines) =>
        from line in lines
        where !string.IsNullOrWhiteSpace(line)
        let record = JsonNode.Parse(line) as JsonObject ?? throw new InvalidDataException()
        select new Func<string, string>(name => ResultWriter.Cell(record[name]));

    /// <summary>
    /// Parses CSV lines into records. Tolerates another separator and title lines, because a spreadsheet may have saved the file.
    /// </summary>
    private static IEnumerable<Func<string, string>> CsvRecords(IEnumerable<string> lines)
    {
        var (text, quotes, separator) = (new StringBuilder(), 0, "");
        var preamble = 0;
        List<string>? header = null;
        foreach (var line in lines)
        {
            text.Append(line).Append('\n');
            quotes += line.AsSpan().Count('"');
            if (quotes % 2 == 1)
            {
                _ = text.Length <= RecordCharactersMax ? 0 : throw new InvalidDataException();
                continue;
            }

            if (header is null)
            {
                separator = line.AsSpan().IndexOfAny(",;\t") is >= 0 and var at ? line[at..(at + 1)] : ",";
                header = CsvCells.Split(line, separator) is var names && ColumnOf(names, "url") >= 0 ? names : null;
                _ = header is not null || ++preamble <= PreambleLinesMax ? 0 : throw new InvalidDataException();
            }
            else if (text.Length > 1)
            {
                var cells = CsvCells.Split(text.ToString(), separator);
                yield return name => cells.ElementAtOrDefault(ColumnOf(header, name)) ?? "";
            }

            (text.Length, quotes) = (0, 0);
        }

        _ = header ?? throw new InvalidDataException();
    }

    private static int ColumnOf(List<string> header, string name) =>
        header.IndexOf(name) is >= 0 and var at ? at : header.FindIndex(one => one.Equals(name, StringComparison.OrdinalIgnoreCase));

    private void Add(Func<string, string> cell)
    {
        // Skip a line without a URL, such as a line of totals that someone has added, and a line for a URL that gave no page.
        var hasUrls = !_fields.Contains("url", StringComparer.Ordinal);
        if (
            (hasUrls && !cell("url").Contains("://", StringComparison.Ordinal))
            || (_fields.Count == 0 && cell("outcome") is "Failed" or "Refused")
        )
        {
            return;
        }

        var row = new Row(Row.NamesOf(_fields).Select(cell));
        Totals.Add(row);
        if (hasUrls)
        {
            var key = Row.DigestOf(cell(_fields.Count == 0 ? "finalUrl" : "url"));
            _pages[key] = _pages.GetValueOrDefault(key).With(row);
        }
    }
}
