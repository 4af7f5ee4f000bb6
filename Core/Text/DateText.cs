using System.Buffers;
using System.Globalization;

namespace Wetware.Core.Text;

/// <summary>
/// Reads points in time: ISO 8601 (<c>2026-12-24T18:00Z</c>), names of months (<c>24 Dec 2026</c>), Unix time (<c>@1798135200</c>), and
/// numeric dates in any order if they are unambiguous (<c>24.12.2026</c>, but not <c>01/02/2026</c>).
/// </summary>
internal static class DateText
{
    private const string ADate = "a date such as 2026-12-24T18:00Z";
    private const string AMoment = ADate + ", or an age such as 5m";

    /// <summary>The Unix time of the last second of the year 9999, which is the latest that .NET can represent.</summary>
    private const long UnixSecondsMax = 253_402_300_799;

    private static readonly SearchValues<char> s_dayCharacters = SearchValues.Create("0123456789./- ");

    private static readonly string[] s_compact = ["yyyyMMdd'T'HHmmssK", "yyyyMMdd'T'HHmmK"];

    /// <summary>Reads a date. The text must include the year, so that a time of day or a duration is not mistaken for a date.</summary>
    /// <param name="text">The text from the user.</param>
    /// <param name="zone">The zone of a date that names none: <c>AssumeLocal</c> or <c>AssumeUniversal</c>.</param>
    /// <exception cref="ValueException">The text is no date, or can mean several.</exception>
    public static DateTimeOffset Parse(string text, DateTimeStyles zone) =>
        (Numbers(text).Any(static number => number.Length >= 4) ? Read(text, zone, ADate) : null) ?? throw new ValueException(ADate, text);

    /// <summary>Reads a point in time: a date, a time of today, or an age such as <c>5m</c> or <c>5m ago</c>.</summary>
    /// <param name="text">The text from the user.</param>
    /// <param name="now">The current time, from which an age such as <c>5m</c> is subtracted.</param>
    /// <param name="zone">The zone of a date that names none: <c>AssumeLocal</c> or <c>AssumeUniversal</c>.</param>
    /// <exception cref="ValueException">The text is none of these, or can mean several.</exception>
    public static DateTimeOffset ParseMoment(string text, DateTimeOffset now, DateTimeStyles zone)
    {
        var age = text.Trim();
        if (age.Equals("now", StringComparison.OrdinalIgnoreCase))
        {
            return now;
        }

        if (age is ['2', '0', ..] && DateOnly.TryParseExact(age, "yyyyMMdd", CultureInfo.InvariantCulture, DateTimeStyles.None, out _))
        {
            throw new ValueException(AMoment, text, $"it is ambiguous: write {age[..4]}-{age[4..6]}-{age[6..]} or {age}s");
        }

        try
        {
            age = age.EndsWith(" ago", StringComparison.OrdinalIgnoreCase) ? age[..^4] : age;
            if (!age.Contains(':', StringComparison.Ordinal) && DurationText.Parse(age) is { Ticks: >= 0 } time)
            {
                return now - time;
            }
        }
        catch (ValueException failure)
        {
            // If the text is a nearly valid duration, report the duration's error. Do not pass it on to .NET's date parser, which would
            // read "1,5" as a date.
            if (failure.Advice.Length > 0)
            {
                var advice = age.All(char.IsAsciiDigit) ? $"for Unix time, write @{age}" : failure.Advice[2..];
                throw new ValueException(AMoment, text, advice);
            }
        }

        return Read(text, zone, AMoment) ?? throw new ValueException(AMoment, text);
    }

    private static DateTimeOffset? Read(string text, DateTimeStyles zone, string expected)
    {
        var date = text.Trim().ToUpperInvariant();
        if (date is ['@', .. var unix])
        {
            return long.TryParse(unix, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds) && seconds <= UnixSecondsMax
                ? DateTimeOffset.FromUnixTimeSeconds(seconds)
                : null;
        }

        date = date.EndsWith("UTC", StringComparison.Ordinal) ? date[..^3].TrimEnd() + "Z" : date;
        if (DateTimeOffset.TryParseExact(date, s_compact, CultureInfo.InvariantCulture, zone, out var found))
        {
            return found;
        }

        // Set the weekday and the time aside. If the rest is numeric and does not start with its year, as in 01/02/2026, try each order of
        // day, month and year. Accept it only if exactly one date results.
        var words = date.Split([' ', ','], StringSplitOptions.RemoveEmptyEntries);
        words = words is [['M', 'O', 'N', ..] or ['T', 'U' or 'H', ..] or ['W', 'E', ..] or ['F', 'R', ..] or ['S', 'A' or 'U', ..], ..]
            ? words[1..]
            : words;
        var day = string.Join(
            ' ',
            words.Where(static word => !word.Contains(':', StringComparison.Ordinal) || word.Contains('T', StringComparison.Ordinal))
        );
        var time = string.Join(
            ' ',
            words.Where(static word => word.Contains(':', StringComparison.Ordinal) && !word.Contains('T', StringComparison.Ordinal))
        );
        var end = day.AsSpan().IndexOfAnyExcept(s_dayCharacters) is >= 0 and var other ? other : day.Length;
        if (Numbers(day[..end]) is [{ Length: <= 2 }, _, ..] numbers)
        {
            string[] readings = [.. Readings(numbers)];
            date = readings switch
            {
                [var only] => day.AsSpan(end) is ['T', ..] ? only + day[end..] : $"{only} {time} {day[end..]}",
                [] => "",
                _ => throw new ValueException(expected, text, $"it is ambiguous: write {string.Join(" or ", readings)}"),
            };
        }

        return DateTimeOffset.TryParse(date, CultureInfo.InvariantCulture, zone, out found) ? found : null;
    }

    /// <summary>
    /// Returns each date that the numbers can mean, in an unambiguous format. For 01/02/2026, these are 2026-01-02 and 2026-02-01.
    /// </summary>
    private static IEnumerable<string> Readings(string[] numbers)
    {
        var (order, written) =
            numbers.Length == 2
                ? (new[] { "M d", "d M" }, "MMM d")
                : (["M d yyyy", "d M yyyy", "M d yy", "d M yy", "yy M d"], "yyyy-MM-dd");
        return order
            .Select(format =>
                DateOnly.TryParseExact(string.Join(' ', numbers), format, CultureInfo.InvariantCulture, DateTimeStyles.None, out var date)
                    ? date.ToString(written, CultureInfo.InvariantCulture)
                    : null
            )
            .OfType<string>()
            .Distinct();
    }

    private static string[] Numbers(string text) =>
        string.Concat(text.Select(static one => char.IsAsciiDigit(one) ? one : ' ')).Split(' ', StringSplitOptions.RemoveEmptyEntries);
}
