using Wetware.Capnp;

namespace Wetware.Protocol.Crawls;

/// <summary>Encodes and decodes the progress of crawls, for RPC and for the replicated state.</summary>
internal static class CrawlStatusCodec
{
    public static byte[] Encode(CrawlStatus status)
    {
        using var message = new MessageBuilder();
        Write(message.InitRoot<Wire.CrawlStatus.Builder>(), status);
        return message.ToArray();
    }

    /// <exception cref="DecodeException">The bytes are malformed.</exception>
    public static CrawlStatus Decode(ReadOnlyMemory<byte> bytes)
    {
        using var message = new MessageReader();
        message.Open(bytes);
        return Read(message.GetRoot<Wire.CrawlStatus.Reader>());
    }

    public static void Write(Wire.CrawlStatus.Builder wire, CrawlStatus status)
    {
        wire.Id = status.Id;
        TextList.Write(wire.InitSeeds(status.Seeds.Count), status.Seeds);
        wire.State = (Wire.CrawlStatus.State)status.State;
        wire.SetReason(status.Reason);
        wire.Waiting = status.Waiting;
        wire.Leased = status.Leased;
        wire.Found = status.Found;
        wire.Results = status.Results;
        wire.Duplicates = status.Duplicates;
        wire.Retries = status.Retries;
        wire.Pages = status.Pages;
        wire.Refused = status.Refused;
        wire.Failed = status.Failed;
        wire.Traps = status.Traps;
        wire.Bytes = status.Bytes;
        wire.OverBudget = status.OverBudget;
        wire.HostCount = status.HostCount;
        wire.Partitions = status.Partitions;
        wire.Account = status.Account;
        if (status.Fields.Count > 0)
        {
            TextList.Write(wire.InitFields(status.Fields.Count), status.Fields);
        }

        if (status.LossRules is { } rules)
        {
            CrawlSpecCodec.Write(wire.InitLossRules(), rules);
        }

        var hosts = wire.InitHosts(status.Hosts.Count);
        for (var i = 0; i < status.Hosts.Count; i++)
        {
            Write(hosts[i], status.Hosts[i]);
        }
    }

    public static CrawlStatus Read(Wire.CrawlStatus.Reader wire)
    {
        var hosts = new List<CrawlHost>();
        foreach (var host in wire.Hosts)
        {
            var (delay, rest) = (TimeSpan.FromMilliseconds(host.DelayMilliseconds), TimeSpan.FromMilliseconds(host.RestMilliseconds));
            hosts.Add(
                new(host.Name.ToString(), host.Waiting, host.Leased, host.Pages, host.Refused, host.Failed, host.Retries, delay, rest)
            );
        }

        return new(
            wire.Id,
            TextList.Read(wire.Seeds),
            (CrawlState)wire.State,
            wire.Waiting,
            wire.Leased,
            wire.Found,
            wire.Results,
            wire.Duplicates,
            wire.Retries
        )
        {
            Reason = wire.Reason.ToString(),
            Hosts = hosts,
            Pages = wire.Pages,
            Refused = wire.Refused,
            Failed = wire.Failed,
            Traps = wire.Traps,
            Bytes = wire.Bytes,
            OverBudget = wire.OverBudget,
            HostCount = wire.HostCount,
            Partitions = wire.Partitions,
            Account = wire.Account,
            Fields = TextList.Read(wire.Fields),
            LossRules = wire.HasLossRules ? CrawlSpecCodec.Read(wire.LossRules) : null,
        };
    }

    private static void Write(Wire.CrawlStatus.Host.Builder wire, CrawlHost host)
    {
        wire.SetName(host.Name);
        wire.Waiting = host.Waiting;
        wire.Leased = host.Leased;
        wire.Pages = host.Pages;
        wire.Refused = host.Refused;
        wire.Failed = host.Failed;
        wire.Retries = host.Retries;
        wire.DelayMilliseconds = (uint)host.Delay.TotalMilliseconds;
        wire.RestMilliseconds = (uint)host.Rest.TotalMilliseconds;
    }
}
