using AngleSharp.Dom;
using AngleSharp.Html.Dom;

namespace Wetware.Crawler.Scraping;

/// <summary>
/// Lays out the cells of a table in a grid of columns. A cell that spans several rows or columns is put in its first position, and the
/// others stay empty.
/// </summary>
internal static class TableGrid
{
    /// <summary>The limit of colspan in WHATWG HTML.</summary>
    private const int SpanMax = 1000;

    /// <summary>Whether a table holds data. Other tables only arrange the blocks of a page, or number the lines of code.</summary>
    public static bool IsData(IHtmlTableElement table)
    {
        var hasHeaders = table.Rows.Any(static row => row.Children.Any(static cell => cell.LocalName == "th"));
        var isOneRow = !table.Rows.Skip(1).Any();
        var inner = table.Descendants<IElement>();
        return table.GetAttribute("role") is not ("presentation" or "none")
            && !CodeText.IsListing(table)
            && (
                hasHeaders
                    ? !inner.Any(static one => one is IHtmlTableElement nested && nested.Rows.Skip(1).Any())
                    : table.Rows.Any(static row => row.ChildElementCount > 1)
                        && !inner.Any(one => one.LocalName is "table" or "h1" or "h2" || (isOneRow && one.LocalName is "pre" or "ul"))
            );
    }

    /// <summary>The rows that have cells, padded to the same number of columns.</summary>
    public static List<IElement?[]> Of(IEnumerable<IHtmlTableRowElement> rows)
    {
        var placed = new List<List<(int Column, IElement Cell)>>();
        var width = 0;
        foreach (var group in rows.GroupBy(static row => row.Parent))
        {
            // For each column, the first row that no cell above spans.
            var freeFrom = new Dictionary<int, long>();
            foreach (var row in group)
            {
                var (cells, column) = (new List<(int, IElement)>(), 0);
                foreach (var cell in row.Cells)
                {
                    while (freeFrom.GetValueOrDefault(column) > placed.Count)
                    {
                        column++;
                    }

                    cells.Add((column, cell));
                    width = Math.Max(width, column + 1);
                    ItemList.RequireRoom(width * (placed.Count + 1L));
                    var below = cell.RowSpan == 0 ? long.MaxValue : (long)placed.Count + cell.RowSpan;
                    for (var end = column + Math.Clamp(cell.ColumnSpan, 1, SpanMax); column < end; column++)
                    {
                        freeFrom[column] = below;
                    }
                }

                placed.Add(cells);
            }
        }

        return placed
            .FindAll(static cells => cells.Count > 0)
            .ConvertAll(cells =>
            {
                var row = new IElement?[width];
                cells.ForEach(one => row[one.Column] = one.Cell);
                return row;
            });
    }
}
