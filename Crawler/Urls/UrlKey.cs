using Wetware.Core;
using Wetware.Protocol.Crawls;

namespace Wetware.Crawler.Urls;

/// <summary>
/// Computes the deduplication key of a URL. URLs that differ only in ways that the crawl's normalization ignores get the same key.
/// </summary>
internal static class UrlKey
{
    public static string Of(string origin, ReadOnlySpan<char> pathAndQuery, UrlNormalization rules)
    {
        Invariant.Check(pathAndQuery[0] == '/');
        var text = rules.HasFlag(UrlNormalization.Escapes) ? Percent.Normalize(pathAndQuery) : pathAndQuery.ToString();
        var parts = (rules.HasFlag(UrlNormalization.Sessions) ? SessionIds.Remove(text) : text).Split('?', 2);
        var path = rules.HasFlag(UrlNormalization.Slash) ? "/" + parts[0][1..].TrimEnd('/') : parts[0];
        var parameters = parts.Length == 1 ? [] : parts[1].Split('&');
        if (rules.HasFlag(UrlNormalization.Tracking))
        {
            parameters = Array.FindAll(parameters, parameter => !Tracks(NameOf(parameter)));
        }

        if (rules.HasFlag(UrlNormalization.Query))
        {
            parameters = [.. parameters.Where(parameter => parameter.Length > 0).OrderBy(NameOf, StringComparer.Ordinal)];
        }

        return parameters.Length == 0 ? origin + path : $"{origin}{path}?{string.Join('&', parameters)}";
    }

    private static string NameOf(string parameter) => parameter.Split('=', 2)[0];

    private static bool Tracks(string name) =>
        name.StartsWith("utm_", StringComparison.Ordinal)
        || name is "gclid" or "dclid" or "fbclid" or "msclkid" or "yclid" or "mc_cid" or "mc_eid";
}
