using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using Wetware.Core;
using Wetware.Crawler.Urls;
using Wetware.Protocol.Crawls;

namespace Wetware.Crawler;

/// <summary>
/// An http or https URL as a browser requests it: serialized by the WHATWG URL standard, without user and fragment. It is ASCII. Two
/// instances are equal only if their texts are identical, so that a server cannot tell them apart. Parsing a canonical URL returns the same
/// URL.
/// </summary>
public sealed class CanonicalUrl : IEquatable<CanonicalUrl>
{
    private readonly int _pathStart;
    private readonly int _queryStart;

    private CanonicalUrl(in WebUrl url)
    {
        Invariant.Check(url is { Authority.Length: > 0, Path: ['/', ..] });
        Authority = url.Authority;
        Text = string.Concat(url.Scheme, "://", Authority, url.Path, url.Query is null ? "" : "?", url.Query);
        _pathStart = url.Scheme.Length + "://".Length + Authority.Length;
        _queryStart = _pathStart + url.Path.Length;
    }

    /// <summary>The whole URL.</summary>
    public string Text { get; }

    /// <summary>Scheme, host, and the port if it is not the default: "https://example.org:8443".</summary>
    public string Origin => field ??= Text[.._pathStart];

    /// <summary>"http" or "https".</summary>
    public string Scheme => Text[4] == 's' ? "https" : "http";

    /// <summary>Host, and the port if it is not the default.</summary>
    public string Authority { get; }

    /// <summary>A domain in ASCII, an IPv4 address, or an IPv6 address in brackets.</summary>
    public string Host => PortColon < 0 ? Authority : Authority[..PortColon];

    /// <summary>The port, also if it is the default.</summary>
    public int Port =>
        PortColon >= 0 ? int.Parse(Authority.AsSpan(PortColon + 1), CultureInfo.InvariantCulture)
        : Scheme == "https" ? 443
        : 80;

    /// <summary>The path, from its first slash.</summary>
    public ReadOnlySpan<char> Path => Text.AsSpan(_pathStart, _queryStart - _pathStart);

    /// <summary>The path and, if there is one, the question mark and query.</summary>
    public ReadOnlySpan<char> PathAndQuery => Text.AsSpan(_pathStart);

    internal WebUrl Parts =>
        new(Scheme)
        {
            Authority = Authority,
            Path = Path.ToString(),
            Query = _queryStart < Text.Length ? Text[(_queryStart + 1)..] : null,
        };

    /// <summary>The whole URL with its percent-escapes normalized.</summary>
    internal string Spelled => field ??= Percent.HasOneSpelling(PathAndQuery) ? Text : Origin + Percent.Normalize(PathAndQuery);

    private int PortColon => Authority[^1] == ']' ? -1 : Authority.LastIndexOf(':');

    /// <summary>Parses an absolute URL.</summary>
    /// <returns>False if the text is not a URL, has another scheme, or is too long.</returns>
    public static bool TryParse(string? text, [NotNullWhen(true)] out CanonicalUrl? url) => TryResolve(null, text, out url);

    /// <summary>Resolves a reference found in the page at <paramref name="from"/>.</summary>
    /// <returns>False if the result is not a URL, has another scheme, or is too long.</returns>
    public static bool TryResolve(CanonicalUrl? from, string? reference, [NotNullWhen(true)] out CanonicalUrl? url)
    {
        url = reference is { Length: <= Limits.ReferenceCharactersMax } ? Of(UrlParser.Parse(reference, from?.Parts)) : null;
        return url is not null;
    }

    /// <summary>
    /// The key by which a crawl recognizes a URL that it has seen. The key is never requested or checked against robots.txt. It has at most
    /// 4,096 characters.
    /// </summary>
    public string Key(UrlNormalization rules) =>
        rules != UrlNormalization.None && UrlKey.Of(Origin, PathAndQuery, rules) is { Length: <= Limits.UrlCharactersMax } key ? key : Text;

    /// <inheritdoc/>
    public bool Equals(CanonicalUrl? other) => other is not null && string.Equals(Text, other.Text, StringComparison.Ordinal);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as CanonicalUrl);

    /// <inheritdoc/>
    public override int GetHashCode() => StringComparer.Ordinal.GetHashCode(Text);

    /// <summary>The whole URL.</summary>
    public override string ToString() => Text;

    /// <summary>Returns null if the URL has another scheme or is too long.</summary>
    internal static CanonicalUrl? Of(in WebUrl? parsed) =>
        parsed is { Scheme: "http" or "https", Authority.Length: <= Core.HostNames.Idna.AuthorityCharactersMax } parts
        && new CanonicalUrl(parts) is { Text.Length: <= Limits.UrlCharactersMax } url
            ? url
            : null;
}
