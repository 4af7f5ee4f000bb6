using System.Collections.Immutable;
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

    /// <summary>The attributes from which scripts for lazy loading take the src of an image.</summary>
    public static ImmutableArray<string> LazySources { get; } = ["data-src", "data-lazy-src", "data-original"];

    /// <summary>The attributes from which scripts for lazy loading take the srcset of an image.</summary>
    public static ImmutableArray<string> LazySets { get; } = ["data-srcset", "data-lazy-srcset"];

    /// <summary>The references of the valid candidates.</summary>
    public static List<string> References(ReadOnlySpan<char> text) => Candidates(text).ConvertAll(static one => one.Reference);

    /// <summary>The reference with the greatest width or density; null if there is none.</summary>
    public static string? Largest(string? text) => Candidates(text).OrderByDescending(static one => one.Size).FirstOrDefault().Reference;

    private static List<(string Reference, double Size)> Candidates(ReadOnlySpan<char> text)
    {
        var references = new List<(string, double)>();
        while (references.Count <= Limits.LinksMax && !(text = text.TrimStart(HtmlText.White + ",")).IsEmpty)
        {
            var url = HtmlText.Before(text, HtmlText.White);
            Invariant.Check(!url.IsEmpty);
            var end = url.Length;
            for (var inParentheses = false; url[^1] != ',' && end < text.Length && (inParentheses || text[end] != ','); end++)
            {
                inParentheses = text[end] == '(' || (inParentheses && text[end] != ')');
            }

            var descriptors = HtmlText.Words(text[url.Length..end].ToString());
            if (string.Concat(descriptors.Select(UnitOf)) is "" or "x" or "w" or "wh" or "hw")
            {
                var size = descriptors.FirstOrDefault(static one => one[^1] != 'h') ?? "1x";
                references.Add((url.TrimEnd(',').ToString(), double.Parse(size.AsSpan(..^1), CultureInfo.InvariantCulture)));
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
