using System.Collections.Immutable;
using Wetware.Core;
using Wetware.Protocol.Health;
using Wire = Wetware.Protocol.Wire;

namespace Wetware.Client;

/// <summary>What a member says about itself, and about its links to the others.</summary>
internal sealed record MemberHealth(NodeId Node)
{
    /// <summary>
    /// Whether the member has answered the queried node, which collects the reports. If not, only its role and its certificate are known.
    /// </summary>
    public bool HasAnswered { get; init; }

    /// <summary>Whether it is a member, as far as the queried node knows.</summary>
    public bool IsMember { get; init; }

    /// <summary>Whether it votes, as far as the queried node knows.</summary>
    public bool IsVoter { get; init; }

    /// <summary>Whether it is the leader of group 1, the Raft group that includes all members.</summary>
    public bool IsLeader { get; init; }

    /// <summary>The free bytes on its disk; null if that is unknown.</summary>
    public long? FreeBytes { get; init; }

    /// <summary>When its certificate expires; null if it has none.</summary>
    public DateTimeOffset? CertificateEnd { get; init; }

    public ImmutableArray<HealthCondition> Conditions { get; init; } = [];

    public ImmutableArray<LinkHealth> Links { get; init; } = [];

    public static MemberHealth Read(Wire.MemberReport.Reader wire)
    {
        var links = ImmutableArray.CreateBuilder<LinkHealth>();
        foreach (var link in wire.Links)
        {
            var state = Enum.IsDefined((LinkState)link.State) ? (LinkState)link.State : LinkState.Unknown;
            links.Add(new(new(link.To), state, link.Detail.ToString()) { RoundTrip = TimeSpan.FromMicroseconds(link.Microseconds) });
        }

        var end = Math.Min(wire.CertificateEnd, DateTimeOffset.MaxValue.ToUnixTimeSeconds());
        return new(new NodeId(wire.Node))
        {
            HasAnswered = wire.Answered,
            IsMember = wire.IsMember,
            IsVoter = wire.IsVoter,
            IsLeader = wire.IsLeader,
            FreeBytes = wire.FreeBytes < 0 ? null : wire.FreeBytes,
            CertificateEnd = end > 0 ? DateTimeOffset.FromUnixTimeSeconds(end) : null,
            Conditions = ConditionCodec.Read(wire.Conditions),
            Links = links.ToImmutable(),
        };
    }

    public void Write(Wire.MemberReport.Builder wire)
    {
        wire.Node = Node.Value;
        wire.Answered = HasAnswered;
        wire.IsMember = IsMember;
        wire.IsVoter = IsVoter;
        wire.IsLeader = IsLeader;
        wire.FreeBytes = FreeBytes ?? -1;
        wire.CertificateEnd = CertificateEnd?.ToUnixTimeSeconds() ?? 0;
        ConditionCodec.Write(wire.InitConditions(Conditions.Length), Conditions);
        var links = wire.InitLinks(Links.Length);
        for (var i = 0; i < Links.Length; i++)
        {
            var link = links[i];
            link.To = Links[i].To.Value;
            link.State = (byte)Links[i].State;
            link.Microseconds = (uint)Links[i].RoundTrip.TotalMicroseconds;
            link.SetDetail(Links[i].Detail);
        }
    }
}
