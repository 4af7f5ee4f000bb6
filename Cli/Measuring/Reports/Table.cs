namespace Wetware.Measuring.Reports;

/// <summary>Makes Markdown tables, which are also the input of the report.</summary>
internal static class Table
{
    /// <summary>
    /// The suffix of the first heading of a table whose columns are different measures. The HTML report then scales the bars of each column
    /// separately.
    /// </summary>
    public const string BySystem = ", by system";

    /// <inheritdoc cref="Lines"/>
    public static void Print(string[] headings, IEnumerable<string[]> rows) => Lines(headings, rows).ForEach(Console.WriteLine);

    /// <summary>Leaves out the columns that have only dashes, and a table without figures. An empty line ends the table.</summary>
    public static List<string> Lines(string[] headings, IEnumerable<string[]> rows)
    {
        var all = rows.ToList();
        var columns = Enumerable.Range(0, headings.Length).Where(i => all.Exists(row => row[i] != "-")).ToArray();
        if (columns.Length < 2)
        {
            return [];
        }

        all.InsertRange(0, [headings, Array.ConvertAll(headings, static _ => "---")]);
        return [.. all.Select(row => $"| {string.Join(" | ", columns.Select(i => row[i]))} |"), ""];
    }
}
