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

    public static void Read(string? css, PageDraft page)
    {
        for (var match = Reference.Match(css ?? ""); match.Success; match = match.NextMatch())
        {
            page.Add(LinkKinds.Assets, match.Groups["url"] is { Success: true } url ? url.Value : null);
        }
    }
}
