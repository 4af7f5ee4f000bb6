using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace Wetware.Crawler.Urls;

/// <summary>
/// The key by which tools that replay web archives look a URL up: "org,example)/path?a&amp;b". It is the Internet Archive's canonical form,
/// in the Sort-friendly URI Reordering Transform.
/// </summary>
internal static partial class Surt
{
    private const RegexOptions Options = RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant;

    /// <summary>
    /// Session parameters, in the order in which they are removed. Each expression matches the last occurrence of its parameter, whatever
    /// precedes the name.
    /// </summary>
    private static readonly Regex[] s_sessions = Array.ConvertAll(
        [
            "jsessionid=[0-9a-z]{32}",
            "phpsessid=[0-9a-z]{32}",
            "sid=[0-9a-z]{32}",
            "aspsessionid[a-z]{8}=[a-z]{24}",
            "cfid=[^&]+&cftoken=[^&]+",
        ],
        static parameter => new Regex(parameter + "(&|$)", Options | RegexOptions.RightToLeft, Regex.InfiniteMatchTimeout)
    );

    public static string Of(CanonicalUrl url)
    {
        var labels = url.Host.Trim('[', ']').Split('.', StringSplitOptions.RemoveEmptyEntries);
        var host = string.Join(',', labels.Skip(labels.Length > 1 && labels[0].AsSpan().TrimEnd("0123456789") is "www" ? 1 : 0).Reverse());
        var parts = url.PathAndQuery.ToString().Split('?', 2);
        var query = parts.Length == 1 ? "" : QueryOf(parts[1]);
        return $"{host}{url.Authority[url.Host.Length..]}){PathOf(parts[0])}{(query.Length > 0 ? "?" : "")}{query}";
    }

    private static string PathOf(string path)
    {
        var kept = new List<string>();
        foreach (var segment in Unescape(path).Split('/').Skip(1).Where(static segment => segment != "."))
        {
            if (segment == ".." && kept.Count > 0)
            {
                kept.RemoveAt(kept.Count - 1);
            }
            else
            {
                kept.Add(segment);
            }
        }

        return PathSession().Replace(Escape("/" + string.Join('/', kept.Where(static segment => segment.Length > 0))), "", 1);
    }

    private static string QueryOf(string query) =>
        string.Join(
            '&',
            s_sessions
                .Aggregate(Escape(Unescape(query)), static (rest, session) => session.Replace(rest, "", 1))
                .Split('&')
                .OrderBy(static one => string.Join('\0', one.Split('=', 2)), StringComparer.Ordinal)
        );

    /// <summary>
    /// Decodes percent-escapes repeatedly until none is left, so "%2541" becomes "A". Each character of the result stands for one byte.
    /// </summary>
    private static string Unescape(string text)
    {
        var (bytes, count) = (new char[text.Length], 0);
        foreach (var character in text)
        {
            bytes[count++] = character;
            while (count >= 3 && Percent.StartsWithEscape(bytes.AsSpan(count - 3, 3)))
            {
                bytes[count - 3] = (char)
                    byte.Parse(bytes.AsSpan(count - 2, 2), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);
                count -= 2;
            }
        }

        return new string(bytes, 0, count);
    }

    /// <summary>Escapes only what must be escaped, and puts all in lower case.</summary>
    private static string Escape(string bytes)
    {
        var text = new StringBuilder(bytes.Length);
        foreach (var one in bytes)
        {
            _ = one is <= ' ' or > '~' or '#' or '%'
                ? text.Append(CultureInfo.InvariantCulture, $"%{(int)one:x2}")
                : text.Append(char.ToLowerInvariant(one));
        }

        return text.ToString();
    }

    /// <summary>Matches the path segment in which ASP.NET stores the id of a cookieless session.</summary>
    [GeneratedRegex(@"(?<=/)\((([a-z]\([0-9a-z]{24}\))+|[0-9a-z]{24})\)/(?=[^?]+\.aspx)", Options, matchTimeoutMilliseconds: -1)]
    private static partial Regex PathSession();
}
