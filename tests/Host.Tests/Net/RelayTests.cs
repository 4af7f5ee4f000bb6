using Wetware.Client;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Host.Services.Relays;
using Wetware.Host.Sessions;
using Wetware.Host.Tests.Admission;
using Wetware.Protocol.Wire;
using RelayLimits = Wetware.Host.Services.Relays.Limits;

namespace Wetware.Host.Tests.Net;

/// <summary>Connections through a relay, from a client that specifies the route.</summary>
[Simulated]
public sealed class RelayTests
{
    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Long]
    public async Task A_client_reaches_a_node_through_a_relay_and_both_prove_their_identity(bool isInsecure)
    {
        await using var cluster = await ClusterSteps.MeetAsync(2, WetwareOptions.Default with { Insecure = isInsecure });
        await using var client = await ConnectAsync(cluster.Nodes[0], cluster.Nodes[1].Peer, isInsecure);
        Assert.Equal(cluster.Nodes[1].Peer, client.Session.Peer);

        // Large messages pass like small ones.
        var value = new byte[60_000];
        new Random(1).NextBytes(value);
        for (var i = 0; i < 20; i++)
        {
            Assert.True(await client.Session.Anchors.StoreAsync($"/{client.Session.Peer}/{i}", value, cancellationToken: Limit));
            using var read = await client.Session.Anchors.LoadAsync($"/{client.Session.Peer}/{i}", Limit);
            Assert.True(read.Data.Span.SequenceEqual(value));
        }
    }

    [Fact]
    public async Task A_relay_leads_to_peers_of_its_cluster_only()
    {
        await using var cluster = await ClusterSteps.MeetAsync(1);
        using var stranger = Core.Identity.PeerKey.Create();
        var failure = await Assert.ThrowsAnyAsync<WetwareException>(() => ConnectAsync(cluster.Nodes[0], stranger.Peer, isInsecure: false));
        Assert.Contains("no such peer in the cluster", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_relay_requires_permission()
    {
        await using var cluster = await ClusterSteps.MeetAsync(1, WetwareOptions.Default with { SessionPolicy = new WithoutRelay() });
        var failure = await Assert.ThrowsAnyAsync<WetwareException>(() =>
            ConnectAsync(cluster.Nodes[0], cluster.Nodes[0].Peer, isInsecure: false)
        );
        Assert.Contains("'relay'", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_client_with_all_its_circuits_leaves_others_a_way_to_a_node_behind_the_relay()
    {
        await using var cluster = await ClusterSteps.MeetAsync(1);
        var relay = cluster.Nodes[0];
        var options = WetwareOptions.Default with
        {
            Votes = false,
            Open = true,
            DataFolder = Path.Combine(cluster.Folder, "behind"),
            Join = [relay.Addresses[0].ToString()],
            Advertise = [$"{relay.Addresses[0]}/p2p-circuit"],
        };
        await using var behind = await WetwareNode.StartAsync(options, cancellationToken: Limit);
        await using var greedy = await ClosedNodes.ConnectAsync(relay, identity: null);
        await ClosedNodes.UntilAsync(relay, 2);
        var door = greedy.Session.GetService<Relay.Client>(Circuit.ServiceName);
        var circuits = await Task.WhenAll(
            Enumerable.Range(0, RelayLimits.AccountCircuitsMax).Select(_ => Circuit.OpenAsync(door, behind.Peer, owned: null, Limit))
        );

        await using var other = await ConnectAsync(relay, behind.Peer, isInsecure: false);
        Assert.Equal(behind.Peer, other.Session.Peer);
        Array.ForEach(circuits, static circuit => circuit.Dispose());
    }

    [Fact]
    public void Clients_leave_circuits_to_nodes()
    {
        var budget = new RelayBudget(TimeProvider.System, RelayLimits.AccountCircuitsMax);
        Assert.All(Enumerable.Range(0, RelayLimits.ClientCircuitsMax), _ => Assert.Null(budget.Enter(NewPeer(), isNode: false)));
        Assert.NotNull(budget.Enter(NewPeer(), isNode: false));
        Assert.Null(budget.Enter(NewPeer(), isNode: true));

        static PeerId NewPeer()
        {
            using var key = Core.Identity.PeerKey.Create();
            return key.Peer;
        }
    }

    [Fact]
    public async Task Bytes_that_are_canceled_delay_no_others()
    {
        var clock = new StoppedClock();
        var budget = new RelayBudget(clock, RelayLimits.AccountCircuitsMax);
        await budget.PassAsync(RelayLimits.BytesPerSecondMax, Limit);
        using var stop = new CancellationTokenSource();
        var pieces = Enumerable.Range(0, 1_000).Select(_ => budget.PassAsync(RelayLimits.PieceBytesMax, stop.Token)).ToArray();
        await stop.CancelAsync();
        await Task.WhenAll(pieces).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        var passed = pieces.Count(static piece => piece.IsCompletedSuccessfully);
        await budget.PassAsync(RelayLimits.PieceBytesMax, Limit);
        Assert.InRange(clock.Wait.TotalMilliseconds, 1, 4 * (passed + 1));
    }

    private static Task<WetwareClient> ConnectAsync(WetwareNode relay, PeerId peer, bool isInsecure) =>
        WetwareClient.ConnectAsync(
            [$"{relay.Addresses[0]}/p2p-circuit/p2p/{peer}"],
            WetwareClientOptions.Default with
            {
                Insecure = isInsecure,
            },
            Limit
        );

    /// <summary>Its time stands still, but its timers run.</summary>
    private sealed class StoppedClock : TimeProvider
    {
        /// <summary>The due time of the timer that was created last.</summary>
        public TimeSpan Wait { get; private set; }

        public override long GetTimestamp() => 0;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, Wait = dueTime, period);
    }

    private sealed class WithoutRelay : ISessionPolicy
    {
        public SessionGrant Decide(PeerId account) => SessionGrant.All.Without(ServiceNames.Relay);
    }
}
