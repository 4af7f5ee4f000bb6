using System.Text;

namespace Wetware.Cli.ConsoleIO;

/// <summary>
/// Escapes text that other clients have stored, before it is printed. A line break could forge a row, and an escape sequence could control
/// the terminal.
/// </summary>
internal static class Printable
{
    /// <summary>The text, with escapes such as <c>\x0a</c> for its control characters.</summary>
    public static string Of(string text) =>
        text.Any(char.IsControl) ? string.Concat(text.Select(static one => char.IsControl(one) ? $"\\x{(int)one:x2}" : $"{one}")) : text;

    /// <summary>Decodes UTF-8 text, and escapes its control characters.</summary>
    public static string Of(ReadOnlySpan<byte> text) => Of(Encoding.UTF8.GetString(text));
}
