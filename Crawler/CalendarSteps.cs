using System.Globalization;
using System.Text.RegularExpressions;
using Wetware.Core;

namespace Wetware.Crawler;

/// <summary>
/// Recognizes the links of an endless calendar by how the numbers in its URLs change, whatever their order and parameter names.
/// </summary>
internal static partial class CalendarSteps
{
    private const int TimeoutMilliseconds = -1;
    private const long DaySeconds = 24 * 60 * 60;
    private const long StepSecondsMax = 367 * DaySeconds;

    /// <summary>15 minutes. In every time zone, the Unix time of midnight is a multiple of this.</summary>
    private const long ZoneSeconds = 15 * 60;

    /// <summary>
    /// Whether a link is a calendar step outside the given years: the URL of the linking page (<c>from</c>) and the link's target
    /// (<c>to</c>) differ only in their numbers, and either cross a new year, as from /2040/12 to /2041/01, or advance a Unix time beyond
    /// the last year.
    /// </summary>
    public static bool Leaves(string from, string to, int yearFirst, int yearLast)
    {
        Invariant.Check(yearFirst < yearLast);
        if (!Year().IsMatch(to) || Number().Replace(from, "0") != Number().Replace(to, "0"))
        {
            return false;
        }

        var steps = Numbers(from).Zip(Numbers(to)).ToArray();
        var end = new DateTimeOffset(yearLast + 1, 1, 1, 0, 0, 0, TimeSpan.Zero).ToUnixTimeSeconds();
        return Array.Exists(steps, step => step.Second - step.First is var change
            && step.Second switch
            {
                >= 1000 and < 3000 when change == 1 => step.Second > yearLast && steps.Contains((12, 1)),
                >= 1000 and < 3000 when change == -1 => step.Second < yearFirst && steps.Contains((1, 12)),
                _ => step.Second >= end
                    && change is > DaySeconds / 2 and <= StepSecondsMax
                    && step.First % ZoneSeconds == 0
                    && change % ZoneSeconds == 0,
            });
    }

    private static IEnumerable<long> Numbers(string url) =>
        Number()
            .Matches(url)
            .Select(static match =>
                match.Value switch
                {
                    ['d' or 'D', ..] => 12,
                    ['j' or 'J', ..] => 1,
                    var digits => long.Parse(digits, CultureInfo.InvariantCulture),
                }
            );

    [GeneratedRegex("[12][0-9]{3}", RegexOptions.None, TimeoutMilliseconds)]
    private static partial Regex Year();

    // Splits compact dates such as 202812 and 20281231, so that year and month are separate numbers. No repetition is nested, so matching
    // takes linear time.
    [GeneratedRegex(
        "(18|19|20)[0-9]{2}(?=(01|12)([0-9]{2})?(?![0-9]))|(?<=(18|19|20)[0-9]{2})(01|12)|[0-9]{1,10}|dec(ember)?|jan(uary)?",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant,
        TimeoutMilliseconds
    )]
    private static partial Regex Number();
}
