namespace Wetware.Crawler.Scraping;

/// <summary>Divides the text of a CSS selector.</summary>
internal static class SelectorText
{
    /// <summary>The positions of any of <c>characters</c> in a selector, except where they are escaped, quoted or in brackets.</summary>
    public static IEnumerable<int> Find(string text, string characters)
    {
        var (depth, quote) = (0, '\0');
        for (var at = 0; at < text.Length; at++)
        {
            var one = text[at];
            if (one == '\\')
            {
                at = EndOfEscape(text, at);
            }
            else if (quote != '\0' || one is '"' or '\'')
            {
                quote =
                    quote == '\0' ? one
                    : quote == one ? '\0'
                    : quote;
            }
            else if (one is '(' or '[' or ')' or ']')
            {
                depth += one is '(' or '[' ? 1 : -1;
            }
            else if (depth == 0 && characters.Contains(one, StringComparison.Ordinal))
            {
                yield return at;
            }
        }
    }

    /// <summary>
    /// Splits a selector at the positions that <c>Find</c> returns. Each part comes with the separator before it, which is a space for the
    /// first part.
    /// </summary>
    public static IEnumerable<(char Before, string Text)> Split(string text, string characters)
    {
        var (start, before) = (0, ' ');
        foreach (var at in Find(text, characters))
        {
            yield return (before, text[start..at]);
            (start, before) = (at + 1, text[at]);
        }

        yield return (before, text[start..]);
    }

    /// <summary>Whether a selector may depend on what follows the start tag of an element, as :last-child and :has do.</summary>
    public static bool MayLookAhead(string text) =>
        text.Split(':')
            .Skip(1)
            .Any(static rest =>
                string.Concat(rest.TakeWhile(static one => char.IsAsciiLetter(one) || one is '-' or '\\'))
                    is not (
                        ""
                        or "text"
                        or "attr"
                        or "url"
                        or "html"
                        or "not"
                        or "first-child"
                        or "first-of-type"
                        or "nth-child"
                        or "nth-of-type"
                    )
            );

    /// <summary>
    /// Finds the end of a CSS escape. After the backslash, an escape has one character, or up to six hexadecimal digits and an optional
    /// space (CSS Syntax, section 4.3.7).
    /// </summary>
    private static int EndOfEscape(string text, int at)
    {
        var digits = text.Skip(at + 1).Take(6).TakeWhile(char.IsAsciiHexDigit).Count();
        return digits == 0 ? at + 1 : at + digits + (text.AsSpan(at + digits + 1) is [' ', ..] ? 1 : 0);
    }
}
