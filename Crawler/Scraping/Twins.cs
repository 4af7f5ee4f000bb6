using System.Text.RegularExpressions;
using AngleSharp.Dom;

namespace Wetware.Crawler.Scraping;

/// <summary>
/// Finds twins: content that a page has twice, side by side, either once for display and once for screen readers, or once for each screen
/// size. The twin for screen readers is kept, because it does not depend on the layout: it has $19.99 where the other has $, 19 and 99.
/// </summary>
internal static partial class Twins
{
    /// <summary>The most descendant nodes that a twin can have. Larger elements are not compared, so that the cost stays linear.</summary>
    private const int NodesMax = 48;

    [GeneratedRegex(
        @"sr-only|screen-?reader|visually-?hidden|hidden-?visually|off-?screen|a11y|assistive|show-for-sr|element-invisible",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant,
        Timeout.Infinite
    )]
    private static partial Regex SpokenName { get; }

    [GeneratedRegex(
        "hidden|hide-|show-for|visible-|-none|mobile|desktop",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant,
        Timeout.Infinite
    )]
    private static partial Regex ResponsiveName { get; }

    /// <summary>Matches the Tailwind and Bootstrap classes that show an element only on screens below a certain width.</summary>
    [GeneratedRegex(
        @"(^|\s)((?<width>sm|md|lg|xl):hidden|d-(?<width>sm|md|lg|xl)-none|visible-(?<width>xs))(?![a-z])",
        RegexOptions.ExplicitCapture,
        Timeout.Infinite
    )]
    private static partial Regex NarrowName { get; }

    [GeneratedRegex(
        @"(^|\s)((?<width>sm|md|lg|xl):(inline|block|flex)|d-(?<width>sm|md|lg|xl)-(inline|block|flex)|max-(?<width>sm|md|lg|xl):hidden|hidden-(?<width>xs))(?![a-z])",
        RegexOptions.ExplicitCapture,
        Timeout.Infinite
    )]
    private static partial Regex WideName { get; }

    /// <summary>Whether an element's class says that it is only for screen readers.</summary>
    public static bool IsSpoken(IElement element) => element.ClassName is { Length: > 0 } names && SpokenName.IsMatch(names);

    /// <summary>Whether an element repeats one of its neighbours, which is kept instead of it.</summary>
    /// <param name="before">The element right before it; null if there is none.</param>
    /// <param name="element">The element.</param>
    /// <param name="after">The element right after it; null if there is none.</param>
    public static bool IsRepeat(IElement? before, IElement element, IElement? after) =>
        (before is not null && Repeats(element, before, isLater: true)) || (after is not null && Repeats(element, after, isLater: false));

    private static bool Repeats(IElement element, IElement other, bool isLater)
    {
        if ((element.Attributes.Length == 0 && other.Attributes.Length == 0) || IsSpoken(element) || IsMute(other))
        {
            return false;
        }

        if (IsNarrowTwin(element, other))
        {
            return true;
        }

        var (isMute, isSpoken) = (IsMute(element), IsSpoken(other));
        var isResponsive =
            isLater
            && !isMute
            && !isSpoken
            && !IsNarrowTwin(other, element)
            && IsResponsive(element)
            && IsResponsive(other)
            && element.ClassName != other.ClassName;
        if (
            !(isMute || isSpoken || isResponsive)
            || Boilerplate.IsHidden(other)
            || TextOf(element) is not { } own
            || TextOf(other) is not { } said
        )
        {
            return false;
        }

        // Compare the texts, because a screen reader's "Price:" next to a price is a label, not a duplicate.
        var (signs, saidSigns) = (Only(own, char.IsLetterOrDigit), Only(said, char.IsLetterOrDigit));
        var digits = Only(own, char.IsDigit);
        return saidSigns.Length > 0
            && !string.IsNullOrWhiteSpace(own)
            && (
                isMute && isSpoken
                    ? saidSigns.Contains(signs, StringComparison.OrdinalIgnoreCase)
                        || (digits.Length > 0 && digits == Only(said, char.IsDigit))
                    : signs.Equals(saidSigns, StringComparison.OrdinalIgnoreCase)
            );
    }

    /// <summary>Whether an element takes the place of another on a narrow screen, as "Jan" replaces "January".</summary>
    private static bool IsNarrowTwin(IElement narrow, IElement wide) =>
        narrow.LocalName == wide.LocalName
        && IsResponsive(narrow)
        && IsResponsive(wide)
        && NarrowName.Match(narrow.ClassName!) is { Success: true } below
        && WideName.Match(wide.ClassName!).Groups["width"].Value == below.Groups["width"].Value
        && TextOf(narrow) is not null
        && !string.IsNullOrWhiteSpace(TextOf(wide));

    private static bool IsMute(IElement element) => element.GetAttribute("aria-hidden") == "true";

    private static bool IsResponsive(IElement element) =>
        element.LocalName is not ("td" or "th") && ResponsiveName.IsMatch(element.ClassName ?? "");

    private static string? TextOf(IElement element) => element.Descendants().Skip(NodesMax).Any() ? null : element.TextContent;

    private static string Only(string text, Func<char, bool> test) => string.Concat(text.Where(test));
}
