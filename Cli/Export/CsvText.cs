using System.Globalization;
using System.Text;

namespace Wetware.Cli.Export;

/// <summary>Writes CSV (RFC 4180) in which a site's text stays text, in a spreadsheet and in a terminal.</summary>
internal static class CsvText
{
    /// <summary>
    /// Where a cell can begin. A spreadsheet that splits at semicolons or tabs does not see our quotes, nor a line end in them.
    /// </summary>
    private const string Breaks = ";\t\r\n";

    public static string Row(IEnumerable<string> cells) => string.Join(',', cells.Select(Cell)) + "\r\n";

    private static string Cell(string text)
    {
        var safe = new StringBuilder(text.Length);
        for (var at = 0; at < text.Length; at++)
        {
            var one = text[at];
            if ((at == 0 || Breaks.Contains(text[at - 1], StringComparison.Ordinal)) && IsFormula(text.AsSpan(at), isStart: at == 0))
            {
                safe.Append('\'');
            }

            _ =
                char.IsControl(one) && one is not ('\t' or '\r' or '\n')
                    ? safe.Append(CultureInfo.InvariantCulture, $"\\x{(int)one:x2}")
                    : safe.Append(one);
        }

        return text.AsSpan().ContainsAny(",\"" + Breaks) ? $"\"{safe.Replace("\"", "\"\"")}\"" : safe.ToString();
    }

    private static bool IsFormula(ReadOnlySpan<char> rest, bool isStart) =>
        (isStart && rest is ['\t' or '\r', ..])
        || (
            (rest.IndexOfAny(Breaks) is >= 0 and var end ? rest[..end] : rest).TrimStart(" \"") is ['=' or '+' or '-' or '@', ..] cell
            && !double.TryParse(cell, NumberStyles.Float | NumberStyles.AllowThousands, CultureInfo.InvariantCulture, out _)
        );
}
