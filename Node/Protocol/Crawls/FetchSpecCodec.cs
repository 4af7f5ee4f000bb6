namespace Wetware.Protocol.Crawls;

/// <summary>Encodes and decodes the fetch settings of a crawl: <c>fetch.capnp</c>.</summary>
internal static class FetchSpecCodec
{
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
        };
}
