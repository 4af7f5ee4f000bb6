using System.Text;

namespace Wetware.Cli.ConsoleIO;

/// <summary>
/// Escapes text that other clients have stored, before it is printed. A line break could forge a row, and an escape sequence could control
/// the terminal.
/// </summary>
internal static class Printable
{
    /// <summary>The text, with escapes such as <c>\x0a</c> for its control characters.</summary>
    public static string Of(string text) => text.Any(NeedsEscape) ? string.Concat(text.Select(Escape)) : text;

    /// <summary>Decodes UTF-8 text, and escapes its control characters.</summary>
    public static string Of(ReadOnlySpan<byte> text) => Of(Encoding.UTF8.GetString(text));

    public static bool NeedsEscape(char one) => char.IsControl(one) || IsOverride(one);

    public static string Escape(char one) =>
        one switch
        {
            _ when char.IsControl(one) => $"\\x{(int)one:x2}",
            _ when IsOverride(one) => $"\\u{(int)one:x4}",
            _ => $"{one}",
        };

    /// <summary>Whether a character forces the direction of the text after it, and so can reverse the rest of a row.</summary>
    private static bool IsOverride(char one) => one is '\u202d' or '\u202e';
}
