using Wetware.Capnp.Dynamic;

namespace Wetware.Compiler.Tools;

/// <summary>Breaks the text of a message into lines. Short structs and lists stay on one line.</summary>
internal static class TextLayout
{
    private const int ShortBytes = 80;

    public static void Indent(ReadOnlySpan<byte> line, LimitedOutput text)
    {
        for (int at = 0, depth = 0; at < line.Length; at++)
        {
            var end = EndOf(line, at);
            switch ((char)line[at])
            {
                case '(' or '[' when end == at:
                    text.Write(line.Slice(at, 1));
                    text.WriteLineBreak(++depth);
                    break;
                case ')' or ']':
                    text.WriteLineBreak(--depth);
                    text.Write(line.Slice(at, 1));
                    break;
                case ' ' when line[at - 1] == ',':
                    text.WriteLineBreak(depth);
                    break;
                default:
                    text.Write(line[at..(end + 1)]);
                    break;
            }

            at = end;
        }
    }

    // If a string literal or a short bracketed value starts at the offset, returns the offset of its last byte. Otherwise returns the
    // offset itself.
    private static int EndOf(ReadOnlySpan<byte> line, int start)
    {
        for (int at = start, depth = 0; at < start + ShortBytes; at++)
        {
            if (line[at] == '"')
            {
                do
                {
                    at += line[at] == '\\' ? 2 : 1;
                } while (line[at] != '"' && (depth == 0 || at < start + ShortBytes));
            }

            depth +=
                (char)line[at] is '(' or '[' ? 1
                : (char)line[at] is ')' or ']' && at < start + ShortBytes ? -1
                : 0;
            if (depth <= 0)
            {
                return at;
            }
        }

        return start;
    }
}
