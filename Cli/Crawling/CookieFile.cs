using System.Globalization;
using Wetware.Core;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Crawling;

/// <summary>
/// Reads a cookies.txt as curl, wget and the extensions of browsers write it. Error messages never contain a cookie's value.
/// </summary>
internal static class CookieFile
{
    /// <summary>The maximum size of the file in bytes, which is enough for all cookies of a browser.</summary>
    public const int BytesMax = 16 << 20;
    private const string HttpOnly = "#HttpOnly_";

    /// <summary>The cookies that have not expired.</summary>
    /// <exception cref="WetwareOptionsException">A line is not a valid cookie.</exception>
    public static IEnumerable<SiteCookie> Read(string text, string name, DateTimeOffset now)
    {
        foreach (var (index, whole) in text.Split('\n').Index())
        {
            var line = CsvCells.Trim(whole);
            line = line.StartsWith(HttpOnly, StringComparison.Ordinal) ? line[HttpOnly.Length..] : line;
            if (line is [] or ['#', ..])
            {
                continue;
            }

            // Tolerate edited files: editors turn tabs into spaces, and trim the tab before an empty value.
            var fields = line.Contains('\t', StringComparison.Ordinal)
                ? line.Split('\t', StringSplitOptions.TrimEntries)
                : line.Split(' ', 7, StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
            if (
                fields is not ([_, _, _, _, _, _] or [_, _, _, _, _, _, _])
                || !bool.TryParse(fields[1], out var isWide)
                || !bool.TryParse(fields[3], out var isSecure)
                || !double.TryParse(fields[4] is "" ? "0" : fields[4], NumberStyles.Float, CultureInfo.InvariantCulture, out var expires)
                || !double.IsFinite(expires)
            )
            {
                throw new WetwareOptionsException(
                    $"{name}:{index + 1}: not a line of a cookies.txt: domain, TRUE or FALSE, path, TRUE or FALSE, expiry, name and value, with tabs between"
                );
            }

            if (expires <= 0 || expires > now.ToUnixTimeSeconds())
            {
                // Remove a port from the domain. Some programs write one, but cookies do not depend on the port.
                var domain =
                    fields[0].LastIndexOf(':') is > 0 and var colon && colon == fields[0].IndexOf(':', StringComparison.Ordinal)
                        ? fields[0][..colon]
                        : fields[0];
                yield return new SiteCookie(domain.TrimStart('.'), fields[5], fields.ElementAtOrDefault(6) ?? "")
                {
                    IncludesSubdomains = isWide,
                    Path = fields[2],
                    IsSecure = isSecure,
                };
            }
        }
    }
}
