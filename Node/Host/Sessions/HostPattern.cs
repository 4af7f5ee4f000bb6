using System.Buffers;
using Wetware.Core;
using Wetware.Crawler;

namespace Wetware.Host.Sessions;

/// <summary>The names in grants of HTTP: a host with its port, the subdomains of one, or a star.</summary>
internal static class HostPattern
{
    private const string Subdomains = "*.";

    private static readonly SearchValues<char> s_separators = SearchValues.Create(@"/\?#@,");

    /// <summary>The name that a URL needs. HTTP and HTTPS at their usual ports are one host.</summary>
    public static string NameOf(CanonicalUrl url) => url.Host.TrimEnd('.') + (url.Port is 80 or 443 ? "" : $":{url.Port}");

    /// <summary>Spells a pattern like <see cref="NameOf"/>.</summary>
    /// <exception cref="WetwareOptionsException">It is invalid.</exception>
    public static string Canonical(string pattern, string grant)
    {
        var star = pattern.StartsWith(Subdomains, StringComparison.Ordinal) ? Subdomains : "";
        var host = pattern[star.Length..];
        return pattern == "*" ? pattern
            : !host.AsSpan().ContainsAny(s_separators)
            && CanonicalUrl.TryParse("http://" + host, out var url)
            && NameOf(url) is [not '.', ..] name
            && !name.Contains('*', StringComparison.Ordinal)
                ? star + name
            : throw new WetwareOptionsException($"'{grant}': write one host, such as example.org, example.org:8080 or *.example.org");
    }
}
