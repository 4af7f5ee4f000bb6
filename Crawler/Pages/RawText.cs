using Wetware.Core;

namespace Wetware.Crawler.Pages;

/// <summary>Finds the end of elements whose content is text, not tags (WHATWG HTML, sections 13.2.5.2 to 13.2.5.31).</summary>
internal static class RawText
{
    public static readonly string[] Names = ["script", "style", "title", "textarea", "xmp", "iframe", "noembed", "noframes", "plaintext"];

    /// <summary>
    /// The length of the raw text content of an element with the given name. The content begins at the start of <paramref name="text"/>.
    /// </summary>
    public static int EndOf(ReadOnlySpan<char> text, ReadOnlySpan<char> name)
    {
        if (name.Equals("plaintext", StringComparison.OrdinalIgnoreCase))
        {
            return text.Length;
        }

        var end = name.Equals("script", StringComparison.OrdinalIgnoreCase) ? EndOfScript(text) : EndOfElement(text, name);
        Invariant.Check(end == text.Length || text[end] == '<');
        return end;
    }

    private static int EndOfElement(ReadOnlySpan<char> text, ReadOnlySpan<char> name)
    {
        for (var at = 0; ; at += 2)
        {
            var next = text[at..].IndexOf("</");
            if (next < 0)
            {
                return text.Length;
            }

            at += next;
            if (NamesTag(text[(at + 2)..], name))
            {
                return at;
            }
        }
    }

    /// <summary>
    /// Finds the end of a script's content. Inside an HTML comment in the script, a nested script element may open and close without ending
    /// the outer one.
    /// </summary>
    private static int EndOfScript(ReadOnlySpan<char> text)
    {
        var inComment = false;
        var inInner = false;
        for (var at = 0; at < text.Length; at++)
        {
            var next = text[at..].IndexOfAny('<', '-');
            if (next < 0)
            {
                break;
            }

            at += next;
            var rest = text[at..];
            if (rest.StartsWith("-->"))
            {
                inComment = false;
                inInner = false;
            }
            else if (rest.StartsWith("<!--"))
            {
                // "<!-->" opens and closes a comment: its dashes are read again as the end.
                inComment = true;
                at++;
            }
            else if (rest.StartsWith("</") && NamesTag(rest[2..], "script"))
            {
                if (!inInner)
                {
                    return at;
                }

                inInner = false;
            }
            else if (inComment && rest.StartsWith("<") && NamesTag(rest[1..], "script"))
            {
                inInner = true;
            }
        }

        return text.Length;
    }

    private static bool NamesTag(ReadOnlySpan<char> text, ReadOnlySpan<char> name) =>
        text.Length > name.Length
        && text[..name.Length].Equals(name, StringComparison.OrdinalIgnoreCase)
        && (text[name.Length] is ' ' or '\t' or '\n' or '\f' or '\r' or '/' or '>');
}
