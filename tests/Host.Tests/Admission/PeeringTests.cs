using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Host.Consensus.Membership;
using Wetware.Raft;
using Wetware.Rpc;

namespace Wetware.Host.Tests.Admission;

/// <summary>Which Raft messages and requests a node accepts from another node.</summary>
public sealed class PeeringTests : IDisposable
{
    private const ulong LaterTerm = 1_000;
    private readonly string _folder = Directory.CreateTempSubdirectory("ww-test-").FullName;
    private readonly PeerKey _key = PeerKey.Create();

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        Directory.Delete(_folder, recursive: true);
        _key.Dispose();
    }

    [Fact]
    public async Task A_node_speaks_only_for_itself()
    {
        await using var node = await WetwareNode.StartAsync(
            WetwareOptions.Default with
            {
                DataFolder = _folder,
                Open = true,
            },
            cancellationToken: Limit
        );
        using var security = Dialer.NewSecurity(_key, "ww", isInsecure: false);
        var dialer = new Dialer(_key, "ww", security, TimeSpan.FromSeconds(30)) { IsPeer = true };
        await using var other = await dialer.DialAsync(node.Addresses[0], PeerId.None, Limit);
        var status = (await node.Session.StatusAsync(Limit))[0];
        var own = MemberInfo.NodeOf(_key.Peer, 1);

        // If this message were accepted, its later term would depose this node as leader.
        await SayAsync(other.Consensus, own, status.Node, NodeId.None);
        Assert.Contains("cannot speak for member", await RefusalAsync(status.Node, status.Node), StringComparison.Ordinal);
        Assert.Contains("cannot speak for member", await RefusalAsync(own, status.Node), StringComparison.Ordinal);
        var join = other.Consensus.JoinRequest();
        join.Params.SetPeer(node.Peer.Bytes);
        Assert.Contains(
            "asks for another peer",
            (await Assert.ThrowsAsync<RpcException>(async () => await join.Send(Limit))).Message,
            StringComparison.Ordinal
        );
        Assert.InRange((await node.Session.StatusAsync(Limit))[0].Term.Value, 0UL, LaterTerm - 1);

        async Task<string> RefusalAsync(NodeId member, NodeId from)
        {
            await using var fresh = await dialer.DialAsync(node.Addresses[0], PeerId.None, Limit);
            return (await Assert.ThrowsAsync<RpcException>(() => SayAsync(fresh.Consensus, member, status.Node, from))).Message;
        }
    }

    /// <summary>Nodes of all releases go on with these two streams after a failure. `fuzz operator resume` runs real ones.</summary>
    [Fact]
    public async Task A_failed_message_of_Raft_or_gossip_stops_no_later_call()
    {
        await using var node = await WetwareNode.StartAsync(
            WetwareOptions.Default with
            {
                DataFolder = _folder,
                Open = true,
            },
            cancellationToken: Limit
        );
        using var security = Dialer.NewSecurity(_key, "ww", isInsecure: false);
        var dialer = new Dialer(_key, "ww", security, TimeSpan.FromSeconds(30)) { IsPeer = true };
        await using var other = await dialer.DialAsync(node.Addresses[0], PeerId.None, Limit);

        await SpoilAsync(other.Consensus.Capability, Protocol.Wire.Consensus.TypeId);
        await SayAsync(other.Consensus, MemberInfo.NodeOf(_key.Peer, 1), NodeId.None, NodeId.None);
        await other.Consensus.Status(all: false, Limit).WhenDoneAsync();

        await SpoilAsync(other.Gossip.Capability, Protocol.Wire.Gossip.TypeId);
        await other.Gossip.DeliverAsync([], Limit);
        await other.Gossip.Capability.WhenStreamIdleAsync().WaitAsync(Limit);

        // It is sent as a plain call, so that this side's stream needs no resuming. The node cannot tell the difference.
        static Task SpoilAsync(Capability target, ulong interfaceId)
        {
            var request = target.NewRequest(interfaceId, methodId: 0);
            request.Params.SetData([0]);
            return Assert.ThrowsAsync<RpcException>(() => request.Send(Limit).WhenDoneAsync());
        }
    }

    /// <summary>Sends a message from a member, and waits until it was handled.</summary>
    private static async Task SayAsync(Protocol.Wire.Consensus.Client consensus, NodeId member, NodeId to, NodeId from)
    {
        var step = consensus.StepRequest();
        (step.Params.Node, step.Params.Process) = (member.Value, 1);
        if (from != NodeId.None)
        {
            var message = step.Params.InitMessages(1)[0];
            (message.Type, message.Group, message.To, message.From) = ((byte)MessageType.MsgHeartbeat, 1, to.Value, from.Value);
            message.Term = LaterTerm;
        }

        await step.SendAsync();
        await consensus.Capability.WhenStreamIdleAsync().WaitAsync(Limit);
    }
}
