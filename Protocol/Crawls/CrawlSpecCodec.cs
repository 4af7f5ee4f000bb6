using Wetware.Capnp;
using Wetware.Core.Multiformats;

namespace Wetware.Protocol.Crawls;

/// <summary>Encodes and decodes requests for crawls, for RPC and for the queue of crawls.</summary>
internal static class CrawlSpecCodec
{
    public static byte[] Encode(CrawlRequest request)
    {
        using var message = new MessageBuilder();
        Write(message.InitRoot<Wire.CrawlSpec.Builder>(), request);
        return message.ToArray();
    }

    /// <summary>Decodes a request. Returns null if the bytes are malformed.</summary>
    public static CrawlRequest? Decode(ReadOnlyMemory<byte> bytes)
    {
        using var message = new MessageReader();
        try
        {
            message.Open(bytes);
            return Read(message.GetRoot<Wire.CrawlSpec.Reader>());
        }
        catch (DecodeException)
        {
            return null;
        }
    }

    public static void Write(Wire.CrawlSpec.Builder wire, CrawlRequest request)
    {
        TextList.Write(wire.InitSeeds(request.Seeds.Count), request.Seeds);
        TextList.Write(wire.InitHosts(request.Hosts.Count), request.Hosts);
        wire.DepthMax = request.DepthMax;
        wire.PagesMax = request.PagesMax;
        wire.WorkersPerNode = request.WorkersPerNode;
        wire.IgnoreRobots = request.IgnoreRobots;
        wire.DelayMilliseconds = (uint)request.Delay.TotalMilliseconds;
        FetchSpecCodec.Write(wire.InitFetch(), request.Fetch);
        wire.SetRom(request.RomId.Span);
        wire.SetRomKeys(request.RomKeys);
        wire.Account = request.Account;
    }

    public static CrawlRequest Read(Wire.CrawlSpec.Reader wire) =>
        new(TextList.Read(wire.Seeds))
        {
            Hosts = TextList.Read(wire.Hosts),
            DepthMax = wire.DepthMax,
            PagesMax = wire.PagesMax,
            WorkersPerNode = wire.WorkersPerNode,
            IgnoreRobots = wire.IgnoreRobots,
            Delay = TimeSpan.FromMilliseconds(wire.DelayMilliseconds),
            Fetch = wire.HasFetch ? FetchSpecCodec.Read(wire.Fetch) : FetchSettings.Default,
            RomId = Cid.TryFromBytes(wire.Rom.Span, out var rom) ? rom : default,
            RomKeys = wire.RomKeys.ToString(),
            Account = wire.Account,
        };
}
