using System.Buffers;
using System.Globalization;
using Wetware.Core;
using Wetware.Core.HostNames;

namespace Wetware.Host.Sessions;

/// <summary>
/// The host patterns in grants for HTTP requests: <c>example.org</c> or <c>example.org:8080</c> for one host, <c>*.example.org</c> for its
/// subdomains, or <c>*</c> for all hosts.
/// </summary>
internal static class HostPattern
{
    private const string Subdomains = "*.";

    private static readonly SearchValues<char> s_separators = SearchValues.Create(@"/\?#@,");

    /// <summary>
    /// The name that a grant must match to allow a URL. Ports 80 and 443 are omitted, so one grant covers both HTTP and HTTPS.
    /// </summary>
    public static string NameOf(string host, int port) => host.TrimEnd('.') + (port is 80 or 443 ? "" : $":{port}");

    /// <summary>Normalizes a pattern to the form of <see cref="NameOf"/>.</summary>
    /// <exception cref="WetwareOptionsException">It is invalid.</exception>
    public static string Canonical(string pattern, string grant)
    {
        var star = pattern.StartsWith(Subdomains, StringComparison.Ordinal) ? Subdomains : "";
        var host = pattern[star.Length..];
        return pattern == "*" ? pattern
            : !host.AsSpan().ContainsAny(s_separators) && Parse(host) is [not '.', ..] name && !name.Contains('*', StringComparison.Ordinal)
                ? star + name
            : throw new WetwareOptionsException($"'{grant}': write one host, such as example.org, example.org:8080 or *.example.org");
    }

    private static string? Parse(ReadOnlySpan<char> authority)
    {
        var text = authority.TrimEnd();
        var colon = text.LastIndexOf(':');
        var hasPort = colon > text.LastIndexOf(']');
        var digits = hasPort && colon + 1 < text.Length ? text[(colon + 1)..] : "80";
        return
            ushort.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var port)
            && HostParser.Parse(hasPort ? text[..colon] : text) is { } host
            ? NameOf(host, port)
            : null;
    }
}
