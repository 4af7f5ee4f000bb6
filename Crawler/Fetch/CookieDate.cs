using System.Globalization;
using System.Text.RegularExpressions;

namespace Wetware.Crawler.Fetch;

/// <summary>Reads the date of an Expires attribute by RFC 6265, section 5.1.1.</summary>
internal static partial class CookieDate
{
    /// <summary>
    /// Each expression takes linear time, so no timeout is needed. A timeout would only fail a crawl after a pause of the process.
    /// </summary>
    private const int TimeoutMilliseconds = Timeout.Infinite;

    private static readonly string[] s_months = ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"];

    /// <summary>Parses a cookie date. Returns null if the text is not a valid date.</summary>
    public static DateTimeOffset? Parse(string text)
    {
        var (time, day, month, year) = ((string?)null, -1, 0, -1);
        foreach (var token in Delimiters().Split(text))
        {
            var digits = token.AsSpan().IndexOfAnyExceptInRange('0', '9') is >= 0 and var end ? end : token.Length;
            if (time is null && Time().Match(token) is { Success: true } found)
            {
                time = found.Value;
            }
            else if (day < 0 && digits is 1 or 2)
            {
                day = int.Parse(token.AsSpan(0, digits), CultureInfo.InvariantCulture);
            }
            else if (month == 0 && digits == 0)
            {
                month = Array.FindIndex(s_months, name => token.StartsWith(name, StringComparison.OrdinalIgnoreCase)) + 1;
            }
            else if (year < 0 && digits is >= 2 and <= 4)
            {
                year = int.Parse(token.AsSpan(0, digits), CultureInfo.InvariantCulture);
                year +=
                    year < 70 ? 2000
                    : year < 100 ? 1900
                    : 0;
            }
        }

        var plain = string.Create(CultureInfo.InvariantCulture, $"{year} {month} {day} {time}");
        return
            year > 1600
            && DateTimeOffset.TryParseExact(
                plain,
                "yyyy M d H:m:s",
                CultureInfo.InvariantCulture,
                DateTimeStyles.AssumeUniversal,
                out var at
            )
            ? at
            : null;
    }

    [GeneratedRegex(@"[\t -/;-@\[-`{-~]+", RegexOptions.None, TimeoutMilliseconds)]
    private static partial Regex Delimiters();

    [GeneratedRegex("^[0-9]{1,2}:[0-9]{1,2}:[0-9]{1,2}(?![0-9])", RegexOptions.None, TimeoutMilliseconds)]
    private static partial Regex Time();
}
