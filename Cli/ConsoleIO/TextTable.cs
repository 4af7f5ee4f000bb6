namespace Wetware.Cli.ConsoleIO;

/// <summary>Aligns rows of printable text in columns.</summary>
internal static class TextTable
{
    public static IEnumerable<string> Lines(IEnumerable<string[]> cells)
    {
        var rows = cells.Select(static row => Array.ConvertAll(row, Printable.Of)).ToArray();
        var widths = rows[0].Select((_, column) => rows.Max(row => row[column].Length)).ToArray();
        return rows.Select(row => string.Join("  ", row.Select((cell, column) => cell.PadRight(widths[column]))).TrimEnd());
    }
}
