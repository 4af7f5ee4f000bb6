using System.Text;

namespace Wetware.Cli.ConsoleIO;

/// <summary>
/// Escapes the control characters of all text on its way to a terminal, except for line ends and tabs. Other clients choose most of what
/// <c>ww</c> prints, and no command should have to remember that.
/// </summary>
/// <remarks>
/// The colours and cursor movements of <c>ww</c> itself travel as <see cref="Own"/> text, whose control characters are lone surrogates.
/// Text that was decoded from bytes cannot contain those.
/// </remarks>
internal sealed class TerminalWriter(TextWriter terminal) : TextWriter
{
    private const char FirstOwn = '\udc00';

    public override Encoding Encoding => terminal.Encoding;

    /// <summary>Puts the writer before those of the standard streams that are terminals.</summary>
    public static void Install()
    {
        if (!Console.IsOutputRedirected)
        {
            Console.SetOut(new TerminalWriter(Console.Out));
        }

        if (!Console.IsErrorRedirected)
        {
            Console.SetError(new TerminalWriter(Console.Error));
        }
    }

    /// <summary>Marks control sequences that the terminal shall obey. The result must be written to a terminal.</summary>
    public static string Own(string sequences) => string.Concat(sequences.Select(static one => one < ' ' ? (char)(FirstOwn + one) : one));

    /// <summary>The text as the terminal gets it.</summary>
    public static string Filter(ReadOnlySpan<char> text)
    {
        var shown = new StringBuilder(text.Length);
        for (var i = 0; i < text.Length; i++)
        {
            if (text[i] is >= FirstOwn and < (char)(FirstOwn + ' ') && (i == 0 || !char.IsHighSurrogate(text[i - 1])))
            {
                shown.Append((char)(text[i] - FirstOwn));
            }
            else if (text[i] is '\n' or '\t' || text[i..].StartsWith("\r\n") || !Printable.NeedsEscape(text[i]))
            {
                shown.Append(text[i]);
            }
            else
            {
                shown.Append(Printable.Escape(text[i]));
            }
        }

        return shown.ToString();
    }

    public override void Write(char value) => Write([value]);

    public override void Write(char[] buffer, int index, int count) => Write(buffer.AsSpan(index, count));

    public override void Write(string? value) => Write(value.AsSpan());

    public override void Write(ReadOnlySpan<char> buffer) => terminal.Write(Filter(buffer));

    public override void WriteLine(string? value) => terminal.WriteLine(Filter(value));

    public override void WriteLine(ReadOnlySpan<char> buffer) => terminal.WriteLine(Filter(buffer));

    public override void Flush() => terminal.Flush();
}
