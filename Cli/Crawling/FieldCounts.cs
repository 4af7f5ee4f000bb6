using System.Text.Json.Nodes;
using Wetware.Cli.ConsoleIO;
using Wetware.Cli.Export;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Crawling;

/// <summary>Counts, for the summary, the rows that have a value in each field, and the rows without any value.</summary>
internal sealed class FieldCounts
{
    /// <summary>
    /// The most fields that are counted, which is as many as <c>--extract</c> can define. Custom extraction code can produce more fields,
    /// which are not counted.
    /// </summary>
    private const int FieldsMax = 128;

    /// <summary>The maximum number of URLs with empty rows that the summary names. The list of missing URLs contains all of them.</summary>
    private const int EmptyUrlsMax = 10;

    public ulong Rows { get; private set; }

    /// <summary>For each field, the number of rows in which it has a value.</summary>
    public OrderedDictionary<string, ulong> Values { get; } = [with(StringComparer.Ordinal)];

    public ulong EmptyRows { get; private set; }

    /// <summary>The first pages with an empty row.</summary>
    public List<string> EmptyUrls { get; } = [];

    public IEnumerable<string> Lines =>
        Rows == 0
            ? []
            :
            [
                .. Values.Select(one => $"{one.Value, 9}  of {Rows} rows have '{Printable.Of(one.Key)}'"),
                .. EmptyRows == 0 ? Array.Empty<string>() : [$"{EmptyRows, 9}  of {Rows} rows have no value at all, as on:"],
                .. EmptyUrls.Select(static url => $"{"", 11}{url}"),
            ];

    public void Take(PageItem page)
    {
        foreach (var item in page.Items)
        {
            var isEmpty = true;
            foreach (var (name, value) in JsonNode.Parse(item) as JsonObject ?? [])
            {
                var hasValue = !Row.IsBlank(ResultWriter.Cell(value));
                isEmpty &= !hasValue;
                if (Values.Count < FieldsMax || Values.ContainsKey(name))
                {
                    Values[name] = Values.GetValueOrDefault(name) + (hasValue ? 1u : 0);
                }
            }

            Rows++;
            EmptyRows += isEmpty ? 1u : 0;
            if (isEmpty && EmptyUrls.Count < EmptyUrlsMax && !EmptyUrls.Contains(page.FinalUrl))
            {
                EmptyUrls.Add(page.FinalUrl);
            }
        }
    }
}
