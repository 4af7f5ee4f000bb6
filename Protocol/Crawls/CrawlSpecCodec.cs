using Wetware.Capnp;

namespace Wetware.Protocol.Crawls;

/// <summary>Encodes and decodes requests for crawls, for RPC and for the replicated state.</summary>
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
        TextList.Write(wire.InitInclude(request.Include.Count), request.Include);
        TextList.Write(wire.InitExclude(request.Exclude.Count), request.Exclude);
        TextList.Write(wire.InitScores(request.Scores.Count), request.Scores);
        TextList.Write(wire.InitSchemes(request.Schemes.Count), request.Schemes);
        TextList.Write(wire.InitLanguages(request.Languages.Count), request.Languages);
        wire.HostRequestsMax = request.HostRequestsMax;
        wire.HostPagesMax = request.HostPagesMax;
        wire.DelayFactor = request.DelayFactor;
        wire.Subdomains = request.Subdomains;
        wire.AllowTraps = request.AllowTraps;
        wire.ByDomain = request.ByDomain;
        wire.SkipSimilar = request.SkipSimilar;
        TextList.Write(wire.InitProgramLimits(request.ProgramLimits.Count), request.ProgramLimits);
        wire.SetItemSchema(request.ItemSchema);
        var ports = wire.InitPorts(request.Ports.Count);
        for (var i = 0; i < request.Ports.Count; i++)
        {
            ports[i] = request.Ports[i];
        }

        var statuses = wire.InitAcceptedStatuses(request.AcceptedStatuses.Count);
        for (var i = 0; i < request.AcceptedStatuses.Count; i++)
        {
            statuses[i] = request.AcceptedStatuses[i];
        }

        wire.HostWaitMilliseconds = request.HostWait is { } wait ? (long)Math.Max(wait.TotalMilliseconds, 0) : -1;
        wire.CheckFragments = request.CheckFragments;
        wire.PageRequisites = request.PageRequisites;
        wire.Partitions = request.Partitions;
        wire.Account = request.Account;
        wire.CheckLinks = request.CheckLinks;
        wire.Level = (ushort)request.Level;
        ExtractSpecCodec.Write(wire.InitExtract(), request.Extract);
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
            Include = TextList.Read(wire.Include),
            Exclude = TextList.Read(wire.Exclude),
            Scores = TextList.Read(wire.Scores),
            Schemes = TextList.Read(wire.Schemes),
            Languages = TextList.Read(wire.Languages),
            HostRequestsMax = wire.HostRequestsMax,
            HostPagesMax = wire.HostPagesMax,
            DelayFactor = wire.DelayFactor,
            Subdomains = wire.Subdomains,
            AllowTraps = wire.AllowTraps,
            ByDomain = wire.ByDomain,
            SkipSimilar = wire.SkipSimilar,
            ProgramLimits = TextList.Read(wire.ProgramLimits),
            ItemSchema = wire.ItemSchema.ToString(),
            Ports = [.. wire.Ports],
            Partitions = wire.Partitions,
            Account = wire.Account,
            CheckLinks = wire.CheckLinks,
            CheckFragments = wire.CheckFragments,
            PageRequisites = wire.PageRequisites,
            AcceptedStatuses = [.. wire.AcceptedStatuses],
            HostWait = wire.HostWaitMilliseconds < 0 ? null : TimeSpan.FromMilliseconds(Math.Min(wire.HostWaitMilliseconds, uint.MaxValue)),
            Level = wire.Level,
            Extract = ExtractSpecCodec.Read(wire.Extract),
        };
}
