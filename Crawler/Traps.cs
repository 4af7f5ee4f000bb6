using System.Globalization;
using System.Text.RegularExpressions;
using Wetware.Core;

namespace Wetware.Crawler;

/// <summary>Recognizes crawler traps: URLs through which a site generates endless pages.</summary>
internal static partial class Traps
{
    /// <summary>
    /// The maximum number of times that a path may have the same segment in a row. Real paths have up to three, as in
    /// /log/log/log/index.html.
    /// </summary>
    private const int RepeatsMax = 3;

    /// <summary>
    /// The maximum number of segments in a path that repeat an earlier segment, adjacent or not. Real paths have a few, as in
    /// /src/app/src/app/app.c.
    /// </summary>
    private const int ReturnsMax = 6;
    private const int YearsAheadMax = 2;
    private const int YearFirst = 1900;
    private const int YearStepMax = 10;
    private const int TimeoutMilliseconds = -1;

    /// <summary>Why a link looks like a trap; null if it does not.</summary>
    /// <param name="task">The link.</param>
    /// <param name="year">The current year.</param>
    public static string? Find(UrlTask task, int year) =>
        task.Referrer.Length == 0 ? null
        : Repeats(task.Url.PathAndQuery, RepeatsMax) && Repeats("/" + task.Referrer, RepeatsMax - 1) ? "trap: the URL repeats itself"
        : Wanders(task) ? "trap: the URL repeats itself"
        : IsCalendar(task.Url.Text, task.Referrer, year)
        || CalendarSteps.Leaves(task.Referrer, task.Url.Text, YearFirst, year + YearsAheadMax)
            ? "trap: an endless calendar"
        : null;

    /// <summary>
    /// Whether a sequence of path segments or parameters repeats too often in a row. Purely numeric sequences may repeat four times as
    /// often, because they do so in versions and hashes.
    /// </summary>
    private static bool Repeats(ReadOnlySpan<char> path, int most)
    {
        Invariant.Check(path is ['/', ..]);
        var parts = path[1..].ToString().Split('/', '?', '&');
        for (var period = 1; period * (most + 1) <= parts.Length; period++)
        {
            var (run, isWord) = (0, false);
            for (var i = period; i < parts.Length; i++)
            {
                (run, isWord) = parts[i] == parts[i - period] ? (run + 1, isWord || !parts[i].All(char.IsAsciiDigit)) : (0, false);
                if (run >= period * most * (isWord ? 1 : 4))
                {
                    return true;
                }
            }
        }

        return false;
    }

    /// <summary>
    /// Whether a path keeps growing by names that it already contains. That happens if a server answers every path with the same relative
    /// links.
    /// </summary>
    private static bool Wanders(UrlTask task)
    {
        var folder = task.Referrer.Split('?')[0];
        return task.Url.Path.Count('/') > ReturnsMax
            && task.Url.Text.AsSpan().StartsWith(folder.AsSpan(0, folder.LastIndexOf('/') + 1))
            && Returns(folder) >= ReturnsMax
            && Returns(task.Url.Path.ToString()) > Math.Max(Returns(folder), ReturnsMax);

        // Counts the repeated names. Numbers and single characters are ignored, because they also repeat in dates, hashes and indexes.
        static int Returns(string path) =>
            path.Split('/')
                .Where(static name => name.Length > 1 && !name.All(char.IsAsciiDigit))
                .CountBy(static name => name, StringComparer.Ordinal)
                .Sum(static name => name.Value - 1);
    }

    /// <summary>
    /// Whether a link steps through an endless calendar: it leads to the same page for a nearby year, and that year is far from the present
    /// and further from it than the referrer's year. An example is a link from ?year=2040 to ?year=2041.
    /// </summary>
    private static bool IsCalendar(string url, string referrer, int now)
    {
        var date = Date().Match(url);
        var (year, last) = (YearOf(date), now + YearsAheadMax);
        var step =
            year > last ? 1
            : year is > 0 and < YearFirst ? -1
            : 0;
        var from = step == 0 ? 0 : YearOf(Date().Match(referrer));
        // A number that may be an id instead of a year, as in /events/2041, counts only if the referrer's number is still within the
        // allowed range of years.
        return (year - from) * step is > 0 and <= YearStepMax
            && (!date.Groups["vague"].Success || (from >= YearFirst && from <= last))
            && Digits().Replace(url, "0") == Digits().Replace(referrer, "0");
    }

    private static int YearOf(Match date) => date.Success ? int.Parse(date.Groups["year"].ValueSpan, CultureInfo.InvariantCulture) : 0;

    // No expression here nests repetitions, so each takes linear time.
    [GeneratedRegex(
        @"((year|yr)=|calendar/|(?<vague>[?&]y=|(events?|agenda)/))(?<year>[12][0-9]{3})\b"
            + @"|(date|day|week|month)=(?<year>(18|19|20)[0-9]{2})[0-9]{2,4}\b"
            + @"|[/=_-](?<year>(18|19|20)[0-9]{2})[/-](0?[1-9]|1[0-2])\b"
            + @"|[/=][0-3]?[0-9][.-][0-3]?[0-9][.-](?<year>(18|19|20)[0-9]{2})\b",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant,
        TimeoutMilliseconds
    )]
    private static partial Regex Date();

    [GeneratedRegex("[0-9]+", RegexOptions.None, TimeoutMilliseconds)]
    private static partial Regex Digits();
}
