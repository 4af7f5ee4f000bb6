using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Core.Multiformats;
using Wetware.Host.Platform.Net;
using Wetware.Rpc;

namespace Wetware.Host.Tests.Net;

/// <summary>The connections between nodes.</summary>
[Simulated]
public sealed class PeerPoolTests
{
    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_call_that_starts_on_a_replaced_connection_fails_as_disconnected()
    {
        await using var cluster = await ClusterSteps.MeetAsync(1);
        using var key = PeerKey.Create();
        await using var pool = PoolOf(key);
        var node = cluster.Nodes[0];
        var lost = await pool.GetAsync(node.Peer, [node.Addresses[0]]);
        await lost.CloseAsync();
        Assert.NotSame(lost, await pool.GetAsync(node.Peer, [node.Addresses[0]]));

        var failure = await Assert.ThrowsAsync<RpcException>(async () => await lost.Session.Wire.Queue.Query([], 0, stale: false, Limit));
        Assert.Equal(RpcErrorType.Disconnected, failure.Type);
    }

    [Fact]
    public async Task A_failed_dial_is_remembered_until_the_peer_shows_that_it_runs()
    {
        await using var cluster = await ClusterSteps.MeetAsync(1);
        using var key = PeerKey.Create();
        await using var pool = PoolOf(key, new FakeTimeProvider());
        var node = cluster.Nodes[0];
        var failure = await Assert.ThrowsAsync<WetwareException>(() => pool.GetAsync(node.Peer, []));
        Assert.Same(failure, await Assert.ThrowsAsync<WetwareException>(() => pool.GetAsync(node.Peer, [node.Addresses[0]])));
        Assert.Null(pool.ConnectedFor(node.Peer));

        pool.EndPause(node.Peer);
        Assert.Equal(node.Peer, (await pool.GetAsync(node.Peer, [node.Addresses[0]])).Peer);
        Assert.Equal(TimeSpan.Zero, pool.ConnectedFor(node.Peer));
    }

    [Fact]
    public async Task After_its_disposal_a_peer_is_unavailable()
    {
        using var key = PeerKey.Create();
        var pool = PoolOf(key);
        await pool.DisposeAsync();
        var failure = await Assert.ThrowsAsync<WetwareException>(() => pool.MeetAsync(Multiaddr.Parse("/ip4/127.0.0.1/tcp/9")));
        Assert.Equal(FailureReason.Unavailable, failure.Reason);
    }

    [Fact]
    [Long]
    public async Task One_connection_to_a_relay_leads_to_several_peers()
    {
        await using var cluster = await ClusterSteps.MeetAsync(3);
        using var key = PeerKey.Create();
        await using var pool = PoolOf(key);
        var relay = cluster.Nodes[0];
        _ = await pool.GetAsync(relay.Peer, [relay.Addresses[0]]);
        foreach (var node in cluster.Nodes.Skip(1))
        {
            var remote = await pool.GetAsync(node.Peer, [Multiaddr.Parse($"/p2p/{relay.Peer}/p2p-circuit/p2p/{node.Peer}")]);
            Assert.True(remote.IsRelayed);
            Assert.Equal(node.Peer, remote.Peer);
        }
    }

    private static PeerPool PoolOf(PeerKey key, TimeProvider? time = null)
    {
        var (ns, timeout) = (WetwareOptions.Default.Namespace, TimeSpan.FromSeconds(30));
        return new PeerPool(
            new Dialer(key, ns, Dialer.NewSecurity(key, ns, isInsecure: false), timeout),
            time ?? TimeProvider.System,
            NullLogger.Instance
        );
    }
}
