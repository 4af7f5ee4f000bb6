using System.Text;

namespace Wetware.Cli.Crawling;

/// <summary>Splits the lines of a CSV file into cells (RFC 4180, with any separator).</summary>
internal static class CsvCells
{
    /// <summary>The cells of a line, without their quotes and the white space around them.</summary>
    /// <param name="line">The line.</param>
    /// <param name="separators">The characters between cells.</param>
    /// <param name="isOpen">Whether the line ends within quotes.</param>
    public static List<string> Split(string line, string separators, out bool isOpen)
    {
        var (cells, cell, isFresh) = (new List<string>(), new StringBuilder(), true);
        isOpen = false;
        for (var at = 0; at < line.Length; at++)
        {
            var one = line[at];
            if (one == '"' && isOpen && line.AsSpan(at + 1) is ['"', ..])
            {
                cell.Append(line[at++]);
            }
            else if (one == '"' && (isOpen || isFresh))
            {
                (isOpen, isFresh) = (!isOpen, false);
            }
            else if (!isOpen && separators.Contains(one, StringComparison.Ordinal))
            {
                cells.Add(Trim(cell.ToString()));
                (cell.Length, isFresh) = (0, true);
            }
            else
            {
                cell.Append(one);
                isFresh &= char.IsWhiteSpace(one);
            }
        }

        cells.Add(Trim(cell.ToString()));
        return cells;
    }

    public static List<string> Split(string line, string separators) => Split(line, separators, out _);

    /// <summary>Trims white space, and the invisible characters that concatenated files and pasted text often contain.</summary>
    public static string Trim(string text) => text.Trim().Trim('\uFEFF', '\u200B', '\u200E').Trim();
}
