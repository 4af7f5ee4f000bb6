using System.Text;

namespace Wetware.Compiler.Tools;

/// <summary>Breaks the text of a message into lines. Short structs and lists stay on one line.</summary>
internal static class TextLayout
{
    private const int ShortCharacters = 80;

    public static string Indent(string line)
    {
        var text = new StringBuilder();
        for (int at = 0, depth = 0; at < line.Length; at++)
        {
            var end = EndOf(line, at);
            _ = line[at] switch
            {
                '(' or '[' when end == at => text.Append(line[at]).Append('\n').Append(' ', 2 * ++depth),
                ')' or ']' => text.Append('\n').Append(' ', 2 * --depth).Append(line[at]),
                ' ' when line[at - 1] == ',' => text.Append('\n').Append(' ', 2 * depth),
                _ => text.Append(line, at, end - at + 1),
            };
            at = end;
        }

        return text.ToString();
    }

    // The last character of the literal or the short brackets at an offset; otherwise the offset itself.
    private static int EndOf(string line, int start)
    {
        for (int at = start, depth = 0; at < start + ShortCharacters; at++)
        {
            if (line[at] == '"')
            {
                do
                {
                    at += line[at] == '\\' ? 2 : 1;
                } while (line[at] != '"');
            }

            depth +=
                line[at] is '(' or '[' ? 1
                : line[at] is ')' or ']' ? -1
                : 0;
            if (depth <= 0)
            {
                return at;
            }
        }

        return start;
    }
}
