using System.Net;
using System.Net.Sockets;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Rpc;
using Wetware.Testing;

namespace Wetware.Host.Tests.Admission;

/// <summary>What a node with an allow list offers while it has no cluster, and so no policy.</summary>
public sealed class FoundingLoginTests
{
    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_listed_peer_can_ask_only_about_the_election_and_a_stranger_nothing()
    {
        await using var cluster = new TestCluster();
        using var listed = PeerKey.Create();
        using var stranger = PeerKey.Create();
        using var closed = new Socket(SocketType.Stream, ProtocolType.Tcp);
        closed.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var options = cluster.Common with
        {
            DataFolder = Path.Combine(cluster.Folder, "one"),
            Allow = [listed.Peer.ToString()],
            Join = [$"127.0.0.1:{((IPEndPoint)closed.LocalEndPoint!).Port}"],
            ExpectedNodes = 2,
        };
        await using var node = await WetwareNode.StartAsync(options, cancellationToken: Limit);

        await AskAsync(listed);
        await Assert.ThrowsAnyAsync<WetwareException>(() => AskAsync(stranger));

        async Task AskAsync(PeerKey key)
        {
            using var security = Dialer.NewSecurity(key, "ww", isInsecure: false);
            var dialer = new Dialer(key, "ww", security, TimeSpan.FromMinutes(1)) { IsPeer = true, Request = SessionRequest.Founding };
            await using var remote = await dialer.DialAsync(node.Addresses[0], PeerId.None, Limit);
            using var founding = remote.Consensus.Founding(Limit);
            Assert.Equal(2, (await founding).ExpectedNodes);
            var refusal = await Assert.ThrowsAsync<RpcException>(async () => await remote.Consensus.Admission(0, Limit));
            Assert.Equal(RpcErrorType.Unimplemented, refusal.Type);
            await Assert.ThrowsAsync<RpcException>(async () => await remote.Session.Wire.View.Reverse(Limit));
        }
    }
}
