using Wetware.Core;

namespace Wetware.Protocol.Crawls;

/// <summary>Encodes and decodes the fetch settings of a crawl: <c>fetch.capnp</c>.</summary>
internal static class FetchSpecCodec
{
    /// <summary>
    /// The most entries in a list, which is more than the options of a crawl can hold. The limit is needed because empty entries take no
    /// space in a message, but do on the heap.
    /// </summary>
    private const int EntriesMax = 4096;

    public static void Write(Wire.FetchSpec.Builder wire, FetchSettings settings)
    {
        wire.SetUserAgent(settings.UserAgent);
        wire.SetRobotsName(settings.RobotsName);
        wire.GoogleRobots = settings.RobotsDialect == RobotsDialect.Google;
        wire.BodyBytesMax = settings.BodyBytesMax;
        wire.LinksMax = settings.LinksMax;
        wire.TimeoutMilliseconds = (uint)settings.Timeout.TotalMilliseconds;
        TextList.Write(wire.InitMediaTypes(settings.MediaTypes.Count), settings.MediaTypes);
        wire.Follow = (byte)settings.Follow;
        wire.Normalize = (byte)settings.Normalize;
        wire.Sitemaps = settings.Sitemaps;
        wire.Archive = settings.Archive;
        wire.Cookies = settings.Cookies;
        wire.Http2 = settings.Http2;
        wire.SetProxy(settings.Proxy);
        TextList.Write(wire.InitAllowedNetworks(settings.AllowedNetworks.Count), settings.AllowedNetworks);
        wire.SetTrustedRoots(settings.TrustedRoots);
        wire.IgnoreRobotsTags = settings.IgnoreRobotsTags;
        TextList.Write(wire.InitUnverifiedHosts(settings.UnverifiedHosts.Count), settings.UnverifiedHosts);
        var headers = wire.InitHeaders(settings.Headers.Count);
        foreach (var (i, header) in settings.Headers.Index())
        {
            var one = headers[i];
            one.SetSite(header.Site);
            one.SetName(header.Name);
            one.SetValue(header.Value);
        }

        var cookies = wire.InitGivenCookies(settings.GivenCookies.Count);
        foreach (var (i, cookie) in settings.GivenCookies.Index())
        {
            var one = cookies[i];
            one.SetDomain(cookie.Domain);
            one.SetName(cookie.Name);
            one.SetValue(cookie.Value);
            one.SetPath(cookie.Path);
            one.IncludesSubdomains = cookie.IncludesSubdomains;
            one.IsSecure = cookie.IsSecure;
        }
    }

    public static FetchSettings Read(Wire.FetchSpec.Reader wire) =>
        new()
        {
            UserAgent = wire.UserAgent.ToString(),
            RobotsName = wire.RobotsName.ToString(),
            RobotsDialect = wire.GoogleRobots ? RobotsDialect.Google : RobotsDialect.Rfc9309,
            BodyBytesMax = wire.BodyBytesMax,
            LinksMax = wire.LinksMax,
            Timeout = TimeSpan.FromMilliseconds(wire.TimeoutMilliseconds),
            MediaTypes = TextList.Read(wire.MediaTypes),
            Follow = (LinkKinds)wire.Follow,
            Normalize = (UrlNormalization)wire.Normalize,
            Sitemaps = wire.Sitemaps,
            Archive = wire.Archive,
            Cookies = wire.Cookies,
            Http2 = wire.Http2,
            Proxy = wire.Proxy.ToString(),
            AllowedNetworks = TextList.Read(wire.AllowedNetworks),
            TrustedRoots = wire.TrustedRoots.ToString(),
            IgnoreRobotsTags = wire.IgnoreRobotsTags,
            UnverifiedHosts = TextList.Read(wire.UnverifiedHosts),
            Headers = ReadHeaders(wire),
            GivenCookies = ReadCookies(wire),
        };

    /// <exception cref="WetwareException">The list is too long.</exception>
    public static void RequireFew(int count, string what)
    {
        if (count > EntriesMax)
        {
            throw new WetwareException(FailureReason.Invalid, $"a crawl has at most {EntriesMax} {what}");
        }
    }

    private static List<SiteHeader> ReadHeaders(Wire.FetchSpec.Reader wire)
    {
        var headers = new List<SiteHeader>();
        RequireFew(wire.Headers.Count, "headers");
        foreach (var one in wire.Headers)
        {
            headers.Add(new(one.Site.ToString(), one.Name.ToString(), one.Value.ToString()));
        }

        return headers;
    }

    private static List<SiteCookie> ReadCookies(Wire.FetchSpec.Reader wire)
    {
        var cookies = new List<SiteCookie>();
        RequireFew(wire.GivenCookies.Count, "cookies");
        foreach (var one in wire.GivenCookies)
        {
            cookies.Add(
                new(one.Domain.ToString(), one.Name.ToString(), one.Value.ToString())
                {
                    Path = one.Path.ToString(),
                    IncludesSubdomains = one.IncludesSubdomains,
                    IsSecure = one.IsSecure,
                }
            );
        }

        return cookies;
    }
}
