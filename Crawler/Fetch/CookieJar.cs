using System.Globalization;
using Wetware.Core;
using Wetware.Crawler.Urls;
using Wetware.Protocol.Crawls;

namespace Wetware.Crawler.Fetch;

/// <summary>
/// The cookies of one host or domain at one moment (RFC 6265).
/// </summary>
internal sealed class CookieJar
{
    private const int OverheadBytes = 160;
    private const int SecureBit = 1;

    /// <summary>
    /// The flag of a cookie that subdomains receive too. It is stored only by crawls at cluster level (the version of the replicated data
    /// format) 2 or higher.
    /// </summary>
    private const int WideBit = 2;

    private readonly List<Cookie> _cookies = [];
    private readonly DateTimeOffset _now;

    /// <param name="stored">What <see cref="Encode"/> has returned; empty for no cookies.</param>
    /// <param name="now">The current time, against which the expiry of cookies is checked.</param>
    public CookieJar(ReadOnlySpan<byte> stored, DateTimeOffset now)
    {
        _now = now;
        using var reader = new BinaryReader(new MemoryStream(stored.ToArray()));
        while (reader.BaseStream.Position < stored.Length)
        {
            _cookies.Add(new(reader.ReadString(), reader.ReadString(), reader.ReadByte(), new(reader.ReadInt64(), TimeSpan.Zero)));
        }
    }

    /// <summary>The host or domain whose cookies this jar holds.</summary>
    public string Domain { get; init; } = "";

    /// <summary>
    /// The cookies that the user gave to the crawl. If a site deletes one of them, the jar keeps the expired cookie as a record of that.
    /// </summary>
    public IReadOnlyList<SiteCookie> Given { get; init; } = [];

    /// <summary>
    /// The domains whose cookies apply to a URL: its host, and each parent domain up to the registrable domain (section 5.1.3).
    /// </summary>
    public static IEnumerable<string> DomainsOf(CanonicalUrl url)
    {
        var (domain, top) = (url.Host, PublicSuffixes.DomainOf(url.Host));
        for (; domain.Length > top.Length; domain = domain[(domain.IndexOf('.', StringComparison.Ordinal) + 1)..])
        {
            yield return domain;
        }

        yield return top;
    }

    /// <summary>Whether a URL matches the path of a cookie (section 5.1.4).</summary>
    public static bool IsBelow(CanonicalUrl url, string path) =>
        url.Path.StartsWith(path) && (path[^1] == '/' || url.Path[path.Length..] is [] or ['/', ..]);

    /// <summary>
    /// Adds the cookies of a parent domain that apply to its subdomains. This jar must not be stored afterwards, because it then mixes
    /// domains.
    /// </summary>
    public void Inherit(CookieJar domain) =>
        _cookies.AddRange(
            domain._cookies.Where(static one => (one.Flags & WideBit) != 0).Select(one => one with { Inherited = domain.Domain })
        );

    /// <summary>Whether the site has changed or deleted a cookie that the user gave to the crawl.</summary>
    public bool Replaces(SiteCookie given) =>
        _cookies.Exists(one => (one.Inherited ?? Domain).Equals(given.Domain, StringComparison.OrdinalIgnoreCase) && one.Replaces(given));

    /// <summary>The Cookie header of a request; empty if no cookie applies.</summary>
    public string HeaderFor(CanonicalUrl url) =>
        string.Join("; ", _cookies.Where(one => Applies(one, url)).OrderByDescending(one => one.Path.Length).Select(one => one.Pair));

    /// <summary>
    /// Applies the Set-Cookie headers of a response. Returns whether one of them sets a cookie whose name and path were not in the jar.
    /// </summary>
    /// <param name="url">The URL of the response.</param>
    /// <param name="headers">Its headers.</param>
    /// <param name="domain">
    /// The domain of this jar. Cookies for other domains are ignored. With null, as at cluster level 1, Domain attributes are ignored
    /// instead, and each cookie is stored for the host that has set it.
    /// </param>
    public bool Take(CanonicalUrl url, ResponseHeaders headers, string? domain = null)
    {
        var hasNewName = false;
        foreach (var cookie in headers.All("Set-Cookie").Select(header => Parse(header, url, domain)).OfType<Cookie>())
        {
            var replaced = _cookies.RemoveAll(other => other.Path == cookie.Path && other.Name.SequenceEqual(cookie.Name));
            hasNewName |= replaced == 0 && cookie.Expires > _now;
            _cookies.Add(cookie);
        }

        _cookies.RemoveAll(one => one.Expires <= _now && !Given.Any(one.Replaces));
        while (_cookies.Sum(one => OverheadBytes + (sizeof(char) * (one.Pair.Length + one.Path.Length))) > Limits.CookieBytesPerHostMax)
        {
            _cookies.RemoveAt(0);
        }

        return hasNewName;
    }

    public byte[] Encode()
    {
        using var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes);
        foreach (var cookie in _cookies)
        {
            writer.Write(cookie.Pair);
            writer.Write(cookie.Path);
            writer.Write((byte)cookie.Flags);
            writer.Write(cookie.Expires.UtcTicks);
        }

        Invariant.Check(bytes.Length <= Limits.CookieBytesPerHostMax);
        return bytes.ToArray();
    }

    /// <summary>
    /// The value of the last attribute with the given name; null if there is none. A semicolon ends an attribute even inside quotes
    /// (sections 5.2 and 5.3).
    /// </summary>
    private static string? Attribute(string[] attributes, string name) =>
        attributes
            .Select(static one => one.Split('=', 2, StringSplitOptions.TrimEntries))
            .Where(parts => parts[0].Equals(name, StringComparison.OrdinalIgnoreCase))
            .Select(static parts => parts is [_, var value] ? value.Trim('"') : "")
            .LastOrDefault();

    private bool Applies(Cookie cookie, CanonicalUrl url) =>
        cookie.Expires > _now && ((cookie.Flags & SecureBit) == 0 || url.Scheme == "https") && IsBelow(url, cookie.Path);

    private Cookie? Parse(string header, CanonicalUrl url, string? domain)
    {
        var pair = header.Split(';')[0];
        if (string.IsNullOrWhiteSpace(pair) || pair.Length > Limits.CookieCharactersMax || pair.Any(static c => c is < ' ' and not '\t'))
        {
            return null;
        }

        var attributes = header.Split(';')[1..];
        var named = domain is null ? "" : Attribute(attributes, "Domain")?.TrimStart('.').ToLowerInvariant() ?? "";
        if (domain is not null && domain != (named.Length > 0 ? named : url.Host))
        {
            return null;
        }

        // As in browsers and curl, only https can set a secure cookie.
        if (Attribute(attributes, "Secure") is not null && url.Scheme != "https")
        {
            return null;
        }

        var seconds = Attribute(attributes, "Max-Age");
        var expires = Int128.TryParse(seconds, CultureInfo.InvariantCulture, out var age)
            ? _now.AddSeconds(int.CreateSaturating(age))
            : CookieDate.Parse(Attribute(attributes, "Expires") ?? "") ?? DateTimeOffset.MaxValue;
        return new Cookie(
            string.Join('=', pair.Split('=', 2).Select(part => part.Trim(' ', '\t'))),
            Attribute(attributes, "Path") is ['/', ..] path ? path : url.Path[..Math.Max(url.Path.LastIndexOf('/'), 1)].ToString(),
            (Attribute(attributes, "Secure") is null ? 0 : SecureBit) | (named.Length > 0 ? WideBit : 0),
            expires
        );
    }

    private sealed record Cookie(string Pair, string Path, int Flags, DateTimeOffset Expires)
    {
        /// <summary>The domain of the jar that the cookie was inherited from; null if it belongs to this jar.</summary>
        public string? Inherited { get; init; }

        public ReadOnlySpan<char> Name => Pair.AsSpan(0, Pair.IndexOf('=', StringComparison.Ordinal) + 1);

        public bool Replaces(SiteCookie given) => Path == given.Path && Name.SequenceEqual(given.Name + "=");
    }
}
