using System.Globalization;
using System.Text.RegularExpressions;
using Wetware.Core;

namespace Wetware.Crawler.Pages;

/// <summary>Reads a srcset attribute: "small.png 1x, large.png 2x" (WHATWG HTML, section 4.8.4.3.10).</summary>
internal static partial class SourceSet
{
    [GeneratedRegex(
        @"\A([0-9]+[wh]|-?([0-9]+|[0-9]*\.[0-9]+)([eE][-+]?[0-9]+)?x)\z",
        RegexOptions.ExplicitCapture | RegexOptions.NonBacktracking
    )]
    private static partial Regex Descriptor { get; }

    /// <summary>The references of the valid candidates.</summary>
    public static List<string> References(ReadOnlySpan<char> text)
    {
        var references = new List<string>();
        while (references.Count <= Limits.LinksMax && !(text = text.TrimStart(HtmlText.White + ",")).IsEmpty)
        {
            var url = HtmlText.Before(text, HtmlText.White);
            Invariant.Check(!url.IsEmpty);
            var end = url.Length;
            for (var inParentheses = false; url[^1] != ',' && end < text.Length && (inParentheses || text[end] != ','); end++)
            {
                inParentheses = text[end] == '(' || (inParentheses && text[end] != ')');
            }

            if (string.Concat(HtmlText.Words(text[url.Length..end].ToString()).Select(UnitOf)) is "" or "x" or "w" or "wh" or "hw")
            {
                references.Add(url.TrimEnd(',').ToString());
            }

            text = text[end..];
        }

        return references;
    }

    private static char UnitOf(string descriptor)
    {
        var number = Descriptor.IsMatch(descriptor) ? double.Parse(descriptor.AsSpan(..^1), CultureInfo.InvariantCulture) : -1;
        return double.IsFinite(number) && (descriptor[^1] == 'x' ? number >= 0 : number > 0) ? descriptor[^1] : '?';
    }
}
