using System.Collections.Immutable;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Replication;
using Wetware.Membership.Routing;

namespace Wetware.Fuzz.EndToEnd.Trials.Stubs;

/// <summary>
/// Derives the ids and addresses of nodes from small numbers. The component under test runs on node 1, and 0 means no node.
/// </summary>
internal static class Numbered
{
    public const ulong History = 7;

    public static NodeId Self => Id(1);

    /// <summary>Group 2: the first group that is placed on chosen members, whereas group 1 is on all members.</summary>
    public static GroupId Placed => new(2);

    public static NodeId Id(int number) => new((ulong)number << 24);

    public static int NumberOf(NodeId node) => (int)(node.Value >> 24);

    public static ImmutableArray<NodeId> Ids(params IEnumerable<int> numbers) => [.. numbers.Select(Id)];

    public static ImmutableArray<NodeId> UpTo(int count) => Ids(Enumerable.Range(1, count));

    public static PeerId PeerOf(int number) =>
        PeerId.TryFromBytes([0x12, 32, .. new byte[31], (byte)number], out var peer) ? peer : throw new Violation("a hash is a peer id");

    public static Multiaddr AddressOf(int number) => Multiaddr.Parse($"/ip4/127.0.0.1/tcp/{number}");

    public static Multiaddr PinnedAddressOf(int number) => Endpoints.ToPeer(AddressOf(number), PeerOf(number));

    public static MemberInfo InfoOf(int number) => new(Id(number), PeerOf(number), [AddressOf(number)], Votes: true);

    public static MemberDirectory DirectoryOf(int count)
    {
        var directory = new MemberDirectory { Histories = [History] };
        Enumerable.Range(1, count).Select(InfoOf).ToList().ForEach(directory.Set);
        return directory;
    }

    /// <summary>The placement of group 2 on these voters, founded and not moving.</summary>
    public static GroupPlace PlaceOn(params IEnumerable<int> voters) => new(Placed, 3, Ids(voters)) { Settled = new(1) };

    public static PeerRecord RecordOf(int peer, int address, Lineage? lineage) =>
        new(Profile.Create(PeerOf(peer), "host", [], [AddressOf(address)]).With(lineage), new(1), 1, 10_000);

    public static bool Most<T>(this IEnumerable<T> all, Func<T, bool> holds) => all.Sum(one => holds(one) ? 1 : -1) > 0;
}
