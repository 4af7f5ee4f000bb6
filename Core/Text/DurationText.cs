using System.Buffers;
using System.Globalization;

namespace Wetware.Core.Text;

/// <summary>
/// Reads and writes durations: with units (<c>1.5s</c>, <c>5min</c>, <c>1h30m</c>, <c>2 weeks</c>), as on a clock (<c>48:00:00</c>, and
/// .NET's <c>2.00:00:00</c> and <c>01:30</c> for hours and minutes), and as in ISO 8601 (<c>PT1H30M</c>).
/// </summary>
internal static class DurationText
{
    private const string Expected = "a duration such as 500ms, 90s, 1h30m or 7d";
    private const long TicksPerWeek = 7 * TimeSpan.TicksPerDay;

    /// <summary>
    /// Durations are shorter than this. It admits the longest delay of a message, 36,500 days, and can be added to a present-day date
    /// without overflow.
    /// </summary>
    private const long TicksMax = 36_501 * TimeSpan.TicksPerDay;

    /// <summary>The same for a number without a unit, about 31 years. A larger one, such as 1798135200, is probably a Unix time.</summary>
    private const long BareTicksMax = 1_000_000_000 * TimeSpan.TicksPerSecond;

    private static readonly SearchValues<char> s_isoDateCharacters = SearchValues.Create("0123456789.WD");
    private static readonly SearchValues<char> s_isoTimeCharacters = SearchValues.Create("0123456789.HMS");

    private static readonly (string Unit, long Ticks)[] s_written =
    [
        ("d", TimeSpan.TicksPerDay),
        ("h", TimeSpan.TicksPerHour),
        ("m", TimeSpan.TicksPerMinute),
        ("s", TimeSpan.TicksPerSecond),
        ("ms", TimeSpan.TicksPerMillisecond),
    ];

    /// <summary>Reads a duration, which can be negative.</summary>
    /// <param name="text">The text from the user.</param>
    /// <param name="bare">The unit of a number that is written without one. The default is a second.</param>
    /// <exception cref="ValueException">The text is no duration, or can mean several.</exception>
    public static TimeSpan Parse(string text, TimeSpan? bare = null)
    {
        var rest = Quantity.Unsigned(text, out var isNegative);
        var ticks =
            rest.Contains(':') ? ReadClock(rest.ToString(), text)
            : rest is ['P' or 'p', .. var iso] ? ReadIso(iso.ToString().ToUpperInvariant(), text)
            : ReadUnits(rest, bare?.Ticks ?? TimeSpan.TicksPerSecond, text);
        return new TimeSpan(isNegative ? -ticks : ticks);
    }

    /// <summary>Writes a duration with the largest unit that gives a whole number.</summary>
    public static string Format(TimeSpan time) =>
        Array.Find(s_written, unit => time.Ticks != 0 && time.Ticks % unit.Ticks == 0) is ({ } name, var ticks)
            ? (time.Ticks / ticks).ToString(CultureInfo.InvariantCulture) + name
            : ((decimal)time.Ticks / TimeSpan.TicksPerSecond).ToString("0.#######", CultureInfo.InvariantCulture) + "s";

    /// <summary>
    /// Reads a duration such as 1h30m, in ticks. Each unit must be smaller than the one before, so that a typing error such as 1m30m is
    /// refused.
    /// </summary>
    private static long ReadUnits(ReadOnlySpan<char> rest, long bare, string text)
    {
        var (sum, last) = (0m, long.MaxValue);
        bool isBare;
        do
        {
            var quantity = Quantity.Take(ref rest);
            isBare = quantity.Unit is "" && last == long.MaxValue && rest.IsEmpty;
            var unit = isBare ? bare : TicksOf(quantity.Unit);
            var advice = quantity.Unit is "MO" or "MONTH" or "MONTHS" or "Y" or "YR" or "YEAR" or "YEARS"
                ? "months and years vary in length, so write days: 30d, 365d"
                : null;
            if (
                unit == 0
                || unit >= last
                || quantity.Times(unit, unit <= TimeSpan.TicksPerMillisecond && !IsFraction(quantity), out advice) is not { } ticks
            )
            {
                throw new ValueException(Expected, text, advice);
            }

            (sum, last) = (sum + Math.Min(ticks, TicksMax), unit);
            rest = WithoutJoint(rest);
        } while (!rest.IsEmpty);

        return sum == 0 || (sum >= 1 && sum < (isBare ? BareTicksMax : TicksMax))
            ? (long)sum
            : throw new ValueException(Expected, text, sum < 1 ? "it is too short" : "it is too long");

        static bool IsFraction(Quantity quantity) => quantity.Number.Contains('.', StringComparison.Ordinal);
    }

    /// <summary>
    /// Skips the separators between the parts of "1 day, 2 hours and 3 minutes". A comma without a space, as in "1h,5m", is not skipped,
    /// because it may separate two values.
    /// </summary>
    private static ReadOnlySpan<char> WithoutJoint(ReadOnlySpan<char> rest)
    {
        var next = rest is [',', ' ', .. var after] ? after.TrimStart() : rest;
        next = next.StartsWith("and ", StringComparison.OrdinalIgnoreCase) ? next[4..].TrimStart() : next;
        return next.IsEmpty ? rest : next;
    }

    private static long ReadClock(string clock, string text)
    {
        // Hours, minutes and seconds are parsed here, because .NET would read 48:00:00 as 48 days.
        if (clock.Split(':') is [var hours, { Length: 1 or 2 } minutes, var seconds] && !hours.Contains('.', StringComparison.Ordinal))
        {
            return
                uint.TryParse(hours, NumberStyles.None, CultureInfo.InvariantCulture, out var whole)
                && whole < TicksMax / TimeSpan.TicksPerHour
                && TimeSpan.TryParse($"0:{minutes}:{seconds}", CultureInfo.InvariantCulture, out var part)
                ? (whole * TimeSpan.TicksPerHour) + part.Ticks
                : throw new ValueException(Expected, text);
        }

        return char.IsAsciiDigit(clock[0]) && TimeSpan.TryParse(clock, CultureInfo.InvariantCulture, out var time)
            ? time.Ticks
            : throw new ValueException(
                Expected,
                text,
                clock.Split(':') is [[_, ..] left, [_, ..] right] && (left + right).All(char.IsAsciiDigit)
                    ? $"write {left}h{right}m or {left}m{right}s"
                    : null
            );
    }

    /// <summary>
    /// Reads an ISO 8601 duration after its P, in ticks. An M before the T means months, which vary in length and are refused.
    /// </summary>
    private static long ReadIso(string iso, string text)
    {
        var (date, time) = iso.Split('T') is [var before, [_, ..] after] ? (before, after) : (iso, "");
        return
            !date.AsSpan().ContainsAnyExcept(s_isoDateCharacters)
            && !time.AsSpan().ContainsAnyExcept(s_isoTimeCharacters)
            && date is "" or [.., 'W' or 'D']
            ? ReadUnits(date + time, bare: 0, text)
            : throw new ValueException(Expected, text);
    }

    /// <returns>The length of the unit in ticks; zero for an unknown unit.</returns>
    private static long TicksOf(string unit) =>
        unit switch
        {
            "US" or "USEC" or "MICROSECOND" or "MICROSECONDS" => TimeSpan.TicksPerMicrosecond,
            "MS" or "MSEC" or "MSECS" or "MILLIS" or "MILLISECOND" or "MILLISECONDS" => TimeSpan.TicksPerMillisecond,
            "S" or "SEC" or "SECS" or "SECOND" or "SECONDS" => TimeSpan.TicksPerSecond,
            "M" or "MIN" or "MINS" or "MINUTE" or "MINUTES" => TimeSpan.TicksPerMinute,
            "H" or "HR" or "HRS" or "HOUR" or "HOURS" => TimeSpan.TicksPerHour,
            "D" or "DAY" or "DAYS" => TimeSpan.TicksPerDay,
            "W" or "WK" or "WKS" or "WEEK" or "WEEKS" => TicksPerWeek,
            _ => 0,
        };
}
