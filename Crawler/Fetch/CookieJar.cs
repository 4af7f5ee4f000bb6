using System.Globalization;
using Wetware.Core;
using Wetware.Crawler.Pages;

namespace Wetware.Crawler.Fetch;

/// <summary>
/// The cookies of one host at one moment (RFC 6265). A cookie goes back only to the host that set it, whatever its Domain says.
/// </summary>
internal sealed class CookieJar
{
    private const int OverheadBytes = 160;

    private readonly List<Cookie> _cookies = [];
    private readonly DateTimeOffset _now;

    /// <param name="stored">What <see cref="Encode"/> has returned; empty for no cookies.</param>
    /// <param name="now">The time.</param>
    public CookieJar(ReadOnlySpan<byte> stored, DateTimeOffset now)
    {
        _now = now;
        using var reader = new BinaryReader(new MemoryStream(stored.ToArray()));
        while (reader.BaseStream.Position < stored.Length)
        {
            _cookies.Add(new(reader.ReadString(), reader.ReadString(), reader.ReadBoolean(), new(reader.ReadInt64(), TimeSpan.Zero)));
        }
    }

    /// <summary>The Cookie header of a request; empty if no cookie applies.</summary>
    public string HeaderFor(CanonicalUrl url) =>
        string.Join("; ", _cookies.Where(one => Applies(one, url)).OrderByDescending(one => one.Path.Length).Select(one => one.Pair));

    /// <summary>Takes the Set-Cookie headers of a response. Returns whether one of them adds a cookie.</summary>
    public bool Take(CanonicalUrl url, ResponseHeaders headers)
    {
        var hasNewName = false;
        foreach (var cookie in headers.All("Set-Cookie").Select(header => Parse(header, url)).OfType<Cookie>())
        {
            var replaced = _cookies.RemoveAll(other => other.Path == cookie.Path && other.Name.SequenceEqual(cookie.Name));
            hasNewName |= replaced == 0 && cookie.Expires > _now;
            _cookies.Add(cookie);
        }

        _cookies.RemoveAll(one => one.Expires <= _now);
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
            writer.Write(cookie.IsSecure);
            writer.Write(cookie.Expires.UtcTicks);
        }

        Invariant.Check(bytes.Length <= Limits.CookieBytesPerHostMax);
        return bytes.ToArray();
    }

    private bool Applies(Cookie cookie, CanonicalUrl url) =>
        cookie.Expires > _now
        && (!cookie.IsSecure || url.Scheme == "https")
        && url.Path.StartsWith(cookie.Path)
        && (cookie.Path[^1] == '/' || url.Path[cookie.Path.Length..] is [] or ['/', ..]);

    private Cookie? Parse(string header, CanonicalUrl url)
    {
        var pair = header.Split(';')[0];
        if (string.IsNullOrWhiteSpace(pair) || pair.Length > Limits.CookieCharactersMax || pair.Any(static c => c is < ' ' and not '\t'))
        {
            return null;
        }

        var attributes = header.AsSpan(pair.Length);
        var seconds = HeaderText.Parameter(attributes, "Max-Age");
        var expires = Int128.TryParse(seconds, CultureInfo.InvariantCulture, out var age)
            ? _now.AddSeconds(int.CreateSaturating(age))
            : CookieDate.Parse(HeaderText.Parameter(attributes, "Expires") ?? "") ?? DateTimeOffset.MaxValue;
        return new Cookie(
            string.Join('=', pair.Split('=', 2).Select(part => part.Trim(' ', '\t'))),
            HeaderText.Parameter(attributes, "Path") is ['/', ..] path
                ? path
                : url.Path[..Math.Max(url.Path.LastIndexOf('/'), 1)].ToString(),
            HeaderText.Parameter(attributes, "Secure") is not null,
            expires
        );
    }

    private sealed record Cookie(string Pair, string Path, bool IsSecure, DateTimeOffset Expires)
    {
        public ReadOnlySpan<char> Name => Pair.AsSpan(0, Pair.IndexOf('=', StringComparison.Ordinal) + 1);
    }
}
