using System.Text.RegularExpressions;
using Wetware.Protocol.Crawls;

namespace Wetware.Crawler.Pages;

/// <summary>Finds the files that a style sheet loads: <c>url()</c> and <c>@import</c> outside comments.</summary>
internal static partial class StyleLinks
{
    [GeneratedRegex(
        """/\*.*?(\*/|\z)|(url\(|@import)\s*("(?<url>[^"\n]+)"|'(?<url>[^'\n]+)')|url\(\s*(?<url>[^\s"'()]+)""",
        RegexOptions.ExplicitCapture | RegexOptions.NonBacktracking | RegexOptions.IgnoreCase | RegexOptions.Singleline
    )]
    private static partial Regex Reference { get; }

    /// <summary>Replaces each reference of a style sheet.</summary>
    public static string Rewrite(string css, Func<string, string> replace) =>
        Reference.Replace(css, match =>
            match.Groups["url"] is { Success: true } url
                ? string.Concat(
                    css.AsSpan(match.Index..url.Index),
                    replace(url.Value),
                    css.AsSpan((url.Index + url.Length)..(match.Index + match.Length))
                )
                : match.Value
        );

    public static void Read(ReadOnlySpan<char> css, PageDraft page)
    {
        if (css.IsEmpty)
        {
            return;
        }

        // Match on spans, and allocate a string only for each match, because a style sheet can be large.
        foreach (var match in Reference.EnumerateMatches(css))
        {
            if (css[match.Index] != '/' && match.Length <= Limits.ReferenceCharactersMax)
            {
                page.Add(LinkKinds.Assets, Reference.Match(css.Slice(match.Index, match.Length).ToString()).Groups["url"].Value);
            }
        }
    }
}
