namespace Wetware.Bench.Measurements;

/// <summary>Prints Markdown tables, which are also the input of the report.</summary>
internal static class Table
{
    /// <summary>Leaves out the columns that have only dashes, and a table without figures.</summary>
    public static void Print(string[] headings, IEnumerable<string[]> rows)
    {
        var all = rows.ToList();
        var columns = Enumerable.Range(0, headings.Length).Where(i => all.Exists(row => row[i] != "-")).ToArray();
        if (columns.Length < 2)
        {
            return;
        }

        foreach (var row in all.Prepend(Array.ConvertAll(headings, static _ => "---")).Prepend(headings))
        {
            Console.WriteLine($"| {string.Join(" | ", columns.Select(i => row[i]))} |");
        }

        Console.WriteLine();
    }
}
