using System.Collections.Immutable;
using Wetware.Core;
using Wetware.Core.Multiformats;

namespace Wetware.Protocol.Members;

/// <summary>
/// Encodes and decodes the status of members, an operator's requests to change them (orders), and the results (verdicts).
/// </summary>
internal static class MemberCodec
{
    public static void Write(Wire.MemberView.Builder wire, IReadOnlyList<MemberStatus> members)
    {
        var list = wire.InitMembers(members.Count);
        for (var i = 0; i < members.Count; i++)
        {
            var (entry, member) = (list[i], members[i]);
            wire.Leader = member.IsLeader ? member.Node.Value : wire.Leader;
            entry.Node = member.Node.Value;
            entry.SetPeer(member.Peer.Bytes);
            entry.Role = (Wire.Member.Role)member.Role;
            entry.IsLive = member.IsLive;
            entry.Match = member.Match.Value;
            entry.Behind = member.Behind;
            entry.SilentMs = (ulong)member.Silent.TotalMilliseconds;
            entry.RepairsUpTo = member.RepairsUpTo.Value;
            entry.RunsTwice = member.RunsTwice;
            entry.IsDrained = member.IsDrained;
            entry.SetZone(member.Zone);
        }
    }

    public static IReadOnlyList<MemberStatus> Read(Wire.MemberView.Reader wire)
    {
        var members = new List<MemberStatus>(wire.Members.Count);
        foreach (var entry in wire.Members)
        {
            members.Add(
                new MemberStatus
                {
                    Node = new NodeId(entry.Node),
                    Peer = PeerId.TryFromBytes(entry.Peer.Span, out var peer) ? peer : PeerId.None,
                    Role = (MemberRole)entry.Role,
                    IsLeader = wire.Leader != 0 && entry.Node == wire.Leader,
                    IsLive = entry.IsLive,
                    Match = new LogIndex(entry.Match),
                    Behind = entry.Behind,
                    Silent = TimeSpan.FromMilliseconds(Math.Min(entry.SilentMs, uint.MaxValue)),
                    RepairsUpTo = new LogIndex(entry.RepairsUpTo),
                    RunsTwice = entry.RunsTwice,
                    IsDrained = entry.IsDrained,
                    Zone = entry.Zone.ToString(),
                }
            );
        }

        return members;
    }

    public static void Write(Wire.MemberOrder.Builder wire, MemberOrder order)
    {
        wire.Group = order.Group.Value;
        wire.Kind = (Wire.MemberOrder.Kind)order.Kind;
        wire.Node = order.Node.Value;
        wire.With = order.With.Value;
        wire.IsForced = order.IsForced;
        wire.SetPeer(order.Peer.Bytes);
        var addresses = wire.InitAddrs(order.Addresses.Length);
        for (var i = 0; i < order.Addresses.Length; i++)
        {
            addresses.SetData(i, order.Addresses[i].Bytes);
        }
    }

    public static MemberOrder Read(Wire.MemberOrder.Reader wire)
    {
        var addresses = ImmutableArray.CreateBuilder<Multiaddr>();
        foreach (var bytes in wire.Addrs)
        {
            if (Multiaddr.TryFromBytes(bytes.Span, out var address))
            {
                addresses.Add(address);
            }
        }

        return new MemberOrder(new GroupId(wire.Group), (MemberOrderKind)wire.Kind, new NodeId(wire.Node), new NodeId(wire.With))
        {
            Peer = PeerId.TryFromBytes(wire.Peer.Span, out var peer) ? peer : PeerId.None,
            Addresses = addresses.ToImmutable(),
            IsForced = wire.IsForced,
        };
    }

    public static void Write(Wire.Verdict.Builder wire, in Verdict verdict)
    {
        switch (verdict.Kind)
        {
            case VerdictKind.Done:
                wire.SetDone();
                break;
            case VerdictKind.Waits:
                wire.SetWaits(verdict.Reason);
                break;
            default:
                wire.SetRefused(verdict.Reason);
                break;
        }
    }

    public static Verdict Read(Wire.Verdict.Reader wire) =>
        wire.Which switch
        {
            Wire.Verdict.Which.Done => Verdict.Done,
            Wire.Verdict.Which.Waits => Verdict.Waits(wire.Waits.ToString()),
            _ => Verdict.Refused(wire.Refused.ToString()),
        };
}
