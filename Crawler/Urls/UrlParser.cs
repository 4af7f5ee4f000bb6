using System.Buffers;
using System.Globalization;
using Wetware.Core;
using Wetware.Core.HostNames;
using Wetware.Crawler.Encodings;

namespace Wetware.Crawler.Urls;

/// <summary>Parses URLs as browsers do: the basic URL parser of the WHATWG URL standard, section 4.4.</summary>
internal static class UrlParser
{
    private static readonly SearchValues<char> SchemeCharacters = SearchValues.Create(
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+-."
    );

    /// <summary>Parses a URL or a relative reference.</summary>
    /// <param name="text">The URL or reference.</param>
    /// <param name="from">The base URL, if there is one.</param>
    /// <param name="encoding">The encoding of the document that contains the text, for the query; null for UTF-8.</param>
    /// <returns>The URL; null if the text is invalid.</returns>
    public static WebUrl? Parse(ReadOnlySpan<char> text, in WebUrl? from = null, WebEncoding? encoding = null)
    {
        text = Clean(text);
        var hasFragment = Cut(ref text, '#', out var fragment);
        var hasQuery = Cut(ref text, '?', out var query);
        WebUrl? parsed;
        if (text.IndexOfAnyExcept(SchemeCharacters) is > 0 and var colon && text[colon] == ':' && char.IsAsciiLetter(text[0]))
        {
            var start = new WebUrl(text[..colon].ToString().ToLowerInvariant());
            text = text[(colon + 1)..];
            parsed =
                start.IsSpecial || text is ['/', ..]
                    ? Locate(start, text, start.IsSpecial && start.Scheme == from?.Scheme ? from : null)
                    : start with
                    {
                        Path = OpaquePath(text, hasQuery || hasFragment),
                    };
        }
        else
        {
            // Against a base with an opaque path, such as a mailto: URL, only a reference that is just a fragment can be resolved.
            parsed =
                from is { Authority: not null } or { Path: ['/', ..] } ? Locate(new WebUrl(from.Value.Scheme), text, from)
                : text.IsEmpty && !hasQuery && hasFragment ? from
                : null;
        }

        if (parsed is not { } url)
        {
            return null;
        }

        Invariant.Check(!url.IsSpecial || (url.Authority is not null && url.Path.StartsWith('/')));
        encoding = url.IsSpecial && url.Scheme is not ("ws" or "wss") ? encoding : null;
        return url with
        {
            Query = hasQuery ? Percent.Encode(query, url.IsSpecial ? Percent.SpecialQuery : Percent.Query, encoding) : url.Query,
            Fragment = hasFragment ? Percent.Encode(fragment, Percent.Fragment) : null,
        };
    }

    private static ReadOnlySpan<char> Clean(ReadOnlySpan<char> text)
    {
        text = text[..(text.LastIndexOfAnyExceptInRange('\0', ' ') + 1)];
        text = text[Math.Max(text.IndexOfAnyExceptInRange('\0', ' '), 0)..];
        return text.ContainsAny('\t', '\r', '\n') ? string.Concat(text.ToString().Split('\t', '\r', '\n')) : text;
    }

    /// <summary>
    /// Splits the text at the first separator: <c>text</c> keeps the part before it, and <c>rest</c> gets the part after it. Returns
    /// whether the separator occurs.
    /// </summary>
    private static bool Cut(scoped ref ReadOnlySpan<char> text, char separator, out ReadOnlySpan<char> rest)
    {
        var at = text.IndexOf(separator);
        rest = at < 0 ? [] : text[(at + 1)..];
        text = at < 0 ? text : text[..at];
        return at >= 0;
    }

    private static string OpaquePath(ReadOnlySpan<char> text, bool isFollowed) =>
        isFollowed && text is [.. var start, ' '] ? Percent.Encode(start, Percent.Opaque) + "%20" : Percent.Encode(text, Percent.Opaque);

    /// <summary>Reads what is between the scheme and the query.</summary>
    private static WebUrl? Locate(in WebUrl start, ReadOnlySpan<char> text, in WebUrl? from)
    {
        if (text.IsEmpty && from is not null)
        {
            return from;
        }

        text = start.IsSpecial && text.Contains('\\') ? text.ToString().Replace('\\', '/') : text;
        if (start.Scheme == "file")
        {
            return LocateFile(text, from ?? start with { Authority = "", Path = "/" });
        }

        if (text.StartsWith("//") || (start.IsSpecial && from is null))
        {
            return WithAuthority(start, start.IsSpecial ? text.TrimStart('/') : text[2..]);
        }

        var url = from ?? start;
        var path =
            text[0] == '/' ? UrlPath.Append([], text[1..], isFile: false) : UrlPath.Append(UrlPath.Folder(url.Path), text, isFile: false);
        return url with { Path = path, Query = null };
    }

    private static WebUrl? LocateFile(ReadOnlySpan<char> text, in WebUrl from)
    {
        var host = from.Authority;
        var drive = UrlPath.IsDrive(from.Path.AsSpan(1)) ? from.Path.AsSpan(0, 3) : [];
        var folder = from.Path.Length == drive.Length ? drive : UrlPath.Folder(from.Path);
        if (text is ['/', '/', .. var name])
        {
            text = name;
            folder = [];
            host = "";
            if (!UrlPath.IsDrive(name))
            {
                Cut(ref name, '/', out text);
                host = name.IsEmpty ? "" : HostParser.Parse(name);
            }
        }
        else if (text is ['/', ..])
        {
            text = text[1..];
            folder = drive;
        }

        var path = UrlPath.Append(UrlPath.IsDrive(text) ? [] : folder, text, isFile: true);
        return host is null ? null : new WebUrl("file") { Authority = host == "localhost" ? "" : host, Path = path };
    }

    private static WebUrl? WithAuthority(in WebUrl start, ReadOnlySpan<char> text)
    {
        var hasPath = Cut(ref text, '/', out var path);
        var at = text.LastIndexOf('@');
        var name = text[(at + 1)..];
        var colon = name.LastIndexOf(':');
        var digits = colon > name.LastIndexOf(']') ? name[(colon + 1)..] : [];
        name = colon > name.LastIndexOf(']') ? name[..colon] : name;
        var hasPort = ushort.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var port) && !digits.Contains('\0');
        if ((name.IsEmpty && !text.IsEmpty) || (!hasPort && !digits.IsEmpty) || Host(name, start.IsSpecial) is not { } host)
        {
            return null;
        }

        return start with
        {
            UserInfo = at < 0 ? null : UserInfo(text[..at]),
            Authority = hasPort && port != start.DefaultPort ? string.Create(CultureInfo.InvariantCulture, $"{host}:{port}") : host,
            Path = hasPath || start.IsSpecial ? UrlPath.Append([], path, isFile: false) : "",
        };
    }

    private static string? UserInfo(ReadOnlySpan<char> user)
    {
        Cut(ref user, ':', out var password);
        var text = Percent.Encode(user, Percent.UserInfo) + (password.IsEmpty ? "" : ":") + Percent.Encode(password, Percent.UserInfo);
        return text.Length == 0 ? null : text;
    }

    private static string? Host(ReadOnlySpan<char> text, bool isSpecial) =>
        isSpecial || text is ['[', ..] ? HostParser.Parse(text)
        : HostParser.HasForbidden(text) ? null
        : Percent.Encode(text, Percent.Opaque);
}
