using System.Text.RegularExpressions;

namespace Wetware.Crawler.Scraping;

/// <summary>
/// The classes and ids that a selector needs in order to match. A plain text search for them can show that the selector matches nothing in
/// a page, without parsing the whole page. Safe for concurrent use.
/// </summary>
internal sealed partial class RequiredNames(string selectors)
{
    /// <summary>
    /// For each of the comma-separated selectors, the classes and ids that it requires. Those in brackets, as in :not(.a), are not
    /// required.
    /// </summary>
    private readonly string[][] _choices = [.. SelectorText.Split(selectors, ",").Select(static one => NamesOf(one.Text))];

    /// <summary>The character references for ASCII letters, digits, "-" and "_", with which a page can spell a name differently.</summary>
    [GeneratedRegex(
        "&(fjlig|lowbar|UnderBar|#0*(4[589]|5[0-7]|6[5-9]|[78][0-9]|9[057-9]|1[01][0-9]|12[0-2])(?![0-9])|#[xX]0*(2[dD]|3[0-9]|[4-7][0-9a-fA-F])(?![0-9a-fA-F]))",
        RegexOptions.ExplicitCapture,
        Timeout.Infinite
    )]
    private static partial Regex EncodedLetter { get; }

    public bool AreAbsentFrom(ReadOnlyMemory<char> html, CancellationToken stop)
    {
        return Array.TrueForAll(_choices, names => Array.Exists(names, IsAbsent)) && !EncodedLetter.IsMatch(html.Span);

        bool IsAbsent(string name)
        {
            stop.ThrowIfCancellationRequested();
            return !html.Span.Contains(name, StringComparison.OrdinalIgnoreCase);
        }
    }

    /// <summary>
    /// The class names and ids in a selector, each up to its first character other than an ASCII letter, a digit, "-" or "_". Empty if the
    /// selector has a comment, which could hide a name.
    /// </summary>
    private static string[] NamesOf(string selector) =>
        selector.Contains("/*", StringComparison.Ordinal)
            ? []
            :
            [
                .. SelectorText
                    .Find(selector, ".#")
                    .Select(at =>
                        string.Concat(selector.Skip(at + 1).TakeWhile(static one => char.IsAsciiLetterOrDigit(one) || one is '-' or '_'))
                    ),
            ];
}
