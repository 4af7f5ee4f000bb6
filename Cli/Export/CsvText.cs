using System.Globalization;
using System.Text;

namespace Wetware.Cli.Export;

/// <summary>
/// Writes CSV (RFC 4180). Except in raw mode, values are escaped so that a site's text cannot act as a spreadsheet formula or control a
/// terminal.
/// </summary>
internal static class CsvText
{
    /// <summary>
    /// The characters after which a spreadsheet may start a new cell. A spreadsheet that splits at semicolons or tabs ignores the quotes
    /// around a value, even if the value contains a line break.
    /// </summary>
    private const string Breaks = ";\t\r\n";

    public static string Header(IEnumerable<string> names, CsvMode mode) => (mode == CsvMode.Excel ? "\uFEFF" : "") + Row(names, mode);

    /// <summary>Formats one row. A row with a single empty cell is written as two quotes, because CSV readers skip empty lines.</summary>
    public static string Row(IEnumerable<string> cells, CsvMode mode = CsvMode.Safe) =>
        (string.Join(',', cells.Select(text => Quote(mode == CsvMode.Raw ? text : Guard(text)))) is { Length: > 0 } line ? line : "\"\"")
        + "\r\n";

    private static string Quote(string text) =>
        text.AsSpan().ContainsAny(",\"" + Breaks) ? $"\"{text.Replace("\"", "\"\"", StringComparison.Ordinal)}\"" : text;

    private static string Guard(string text)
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

        return safe.ToString();
    }

    private static bool IsFormula(ReadOnlySpan<char> rest, bool isStart) =>
        (isStart && rest is ['\t' or '\r', ..])
        || (
            (rest.IndexOfAny(Breaks) is >= 0 and var end ? rest[..end] : rest).TrimStart(" \"") is ['=' or '+' or '-' or '@', ..] cell
            && !double.TryParse(cell, NumberStyles.Float | NumberStyles.AllowThousands, CultureInfo.InvariantCulture, out _)
        );
}
