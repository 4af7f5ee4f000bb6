using System.Text.RegularExpressions;

namespace Wetware.Crawler.Urls;

/// <summary>Finds the session ids in a URL.</summary>
internal static partial class SessionIds
{
    /// <summary>The values of all session ids in a URL, concatenated; empty if there are none.</summary>
    public static string Of(string url) =>
        url.Contains('=', StringComparison.Ordinal)
            ? string.Concat(Session().Matches(url).Select(id => id.Value[id.Groups["name"].Length..]))
            : "";

    /// <summary>The URL with the values of its session ids removed. Their names remain.</summary>
    public static string Remove(string url) => Session().Replace(url, "${name}");

    // Matches a session id. The expression nests no repetitions, so it takes linear time. Generic names such as "sid" count only with a
    // value that looks random.
    [GeneratedRegex(
        "(?<name>[;?&](jsessionid|phpsessid|aspsessionid[a-z]{8}|oscsid|zenid|cftoken)=)[^&;?/]{8,}"
            + "|(?<name>[;?&](sid|sessid|session(_?id)?)=)(?=[0-9]*[a-z]+[0-9]+[a-z])[0-9a-z]{24,}(?![^&;?/])",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant,
        matchTimeoutMilliseconds: -1
    )]
    private static partial Regex Session();
}
