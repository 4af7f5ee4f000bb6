using System.Globalization;
using Wetware.Core;
using Wetware.Crawler.Pages;

namespace Wetware.Crawler.Fetch;

/// <summary>
/// The cookies of one crawl on one node (RFC 6265). A cookie goes back only to the host that set it, whatever its Domain says. Safe for
/// concurrent use.
/// </summary>
internal sealed class CookieJar(TimeProvider time)
{
    private const int OverheadBytes = 160;

    private readonly HostCache<List<Cookie>> _hosts = new(Limits.CookieBytesMax, SizeOf);

    /// <summary>The Cookie header of a request; empty if no cookie applies.</summary>
    public string HeaderFor(CanonicalUrl url) =>
        _hosts.Find(url.Host) is { } cookies
            ? string.Join(
                "; ",
                cookies.Where(cookie => Applies(cookie, url)).OrderByDescending(cookie => cookie.Path.Length).Select(cookie => cookie.Pair)
            )
            : "";

    /// <summary>Takes the Set-Cookie headers of a response. Returns whether one of them was valid.</summary>
    public bool Take(CanonicalUrl url, ResponseHeaders headers)
    {
        var took = false;
        foreach (var header in headers.All("Set-Cookie"))
        {
            if (Parse(header, url) is { } cookie)
            {
                _hosts.Update(url.Host, old => With(old ?? [], cookie));
                took = true;
            }
        }

        return took;
    }

    private static int SizeOf(List<Cookie> cookies) =>
        OverheadBytes + cookies.Sum(cookie => OverheadBytes + (sizeof(char) * (cookie.Pair.Length + cookie.Path.Length)));

    private List<Cookie> With(List<Cookie> old, Cookie cookie)
    {
        var cookies = old.FindAll(other => other.Path != cookie.Path || !other.Name.SequenceEqual(cookie.Name));
        cookies.Add(cookie);
        cookies.RemoveAll(one => one.Expires <= time.GetUtcNow());
        while (SizeOf(cookies) > Limits.CookieBytesPerHostMax)
        {
            cookies.RemoveAt(0);
        }

        Invariant.Check(cookies.Count <= old.Count + 1);
        return cookies;
    }

    private bool Applies(Cookie cookie, CanonicalUrl url) =>
        cookie.Expires > time.GetUtcNow()
        && (!cookie.IsSecure || url.Scheme == "https")
        && url.Path.StartsWith(cookie.Path)
        && (cookie.Path[^1] == '/' || url.Path[cookie.Path.Length..] is [] or ['/', ..]);

    private Cookie? Parse(string header, CanonicalUrl url)
    {
        var pair = header.Split(';')[0];
        if (string.IsNullOrWhiteSpace(pair) || pair.Length > Limits.CookieCharactersMax || pair.AsSpan().ContainsAnyInRange('\0', '\u001F'))
        {
            return null;
        }

        var attributes = header.AsSpan(pair.Length);
        var date = HeaderText.Parameter(attributes, "Expires")?.Split(',')[^1].Replace('-', ' ');
        var expires =
            int.TryParse(HeaderText.Parameter(attributes, "Max-Age"), CultureInfo.InvariantCulture, out var age)
                ? time.GetUtcNow().AddSeconds(age)
            : DateTimeOffset.TryParse(date, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var at) ? at
            : DateTimeOffset.MaxValue;
        return new Cookie(
            string.Join('=', pair.Split('=', 2).Select(part => part.Trim(' '))),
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
