using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Services.Processes;
using Wetware.Host.Sessions;
using Wetware.Host.Tests.Processes;

namespace Wetware.Host.Tests.Stories;

/// <summary>The rights of a session on other nodes.</summary>
[Simulated]
public sealed class ReachTests
{
    private const int SessionMax = 3;
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(60);

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    [Fact]
    [Long]
    [Simulated(isOn: false)]
    public async Task All_uses_of_a_nodes_session_share_one_budget()
    {
        await using var cluster = await ClusterSteps.MeetAsync(2, Options(SessionPolicies.AllowAll));
        var (one, two) = (cluster.Nodes[0], cluster.Nodes[1]);
        var running = new List<RemoteProcess>();
        for (var i = 0; i < SessionMax; i++)
        {
            using var value = await one.Session.Anchors.LoadAsync($"/{two.Peer}", Limit);
            running.Add(await value.Session!.Processes.StartAsync(Roms.Worker, new ProcessRequest("spin"), Limit));
        }

        using (var value = await one.Session.Anchors.LoadAsync($"/{two.Peer}", Limit))
        {
            var refused = await Assert.ThrowsAnyAsync<WetwareException>(() =>
                value.Session!.Processes.StartAsync(Roms.Worker, new ProcessRequest("spin"), Limit)
            );
            Assert.Equal($"the session already runs {SessionMax} processes", refused.Message);

            // The way back leads through the same root, to the caller's own session on its own node.
            using var back = await value.Session!.Anchors.LoadAsync($"/{one.Peer}", Limit);
            Assert.Equal(one.Server, back.Session!.Server);
            using var again = await back.Session.Anchors.LoadAsync($"/{two.Peer}", Limit);
            await Assert.ThrowsAnyAsync<WetwareException>(() =>
                again.Session!.Processes.StartAsync(Roms.Worker, new ProcessRequest("spin"), Limit)
            );
        }

        foreach (var process in running)
        {
            await process.KillAsync(Limit);
            Assert.Equal(ProcessEnding.Killed, (await process.WaitAsync(Limit).WaitAsync(s_patience, Limit)).Ending);
            process.Dispose();
        }
    }

    [Fact]
    public async Task Through_another_node_a_session_gets_no_more_than_it_was_granted_itself()
    {
        var policy = new Guests();
        await using var cluster = await ClusterSteps.MeetAsync(2, Options(policy));
        var (one, two) = (cluster.Nodes[0], cluster.Nodes[1]);
        policy.Allow(one.Peer, two.Peer);
        await using var client = await WetwareClient.ConnectAsync([one.Addresses[0].ToString()], WetwareClientOptions.Default, Limit);
        foreach (var node in new[] { one, two })
        {
            using var value = await client.Session.Anchors.LoadAsync($"/{node.Peer}", Limit);
            Assert.Equal(node.Server, value.Session!.Server);
            Assert.NotEmpty(await value.Session.QueryAsync(Protocol.Routing.Query.All, Limit).ToListAsync(Limit));
            await Assert.ThrowsAnyAsync<WetwareException>(() =>
                value.Session.Processes.StartAsync(Roms.Worker, new ProcessRequest("exit", "0"), Limit)
            );
            await Assert.ThrowsAnyAsync<WetwareException>(() => value.Session.Topics.PublishAsync("news", default, Limit));
            await Assert.ThrowsAnyAsync<WetwareException>(() => value.Session.StatusAsync(Limit));
        }
    }

    private static WetwareOptions Options(ISessionPolicy policy) =>
        WetwareOptions.Default with
        {
            SessionPolicy = policy,
            Processes = ProcessOptions.Default with { SessionCountMax = SessionMax },
        };

    /// <summary>Grants everything to known peers, and the view of the cluster to all others.</summary>
    private sealed class Guests : ISessionPolicy
    {
        private PeerId[]? _peers;

        public void Allow(params PeerId[] peers) => Volatile.Write(ref _peers, peers);

        public SessionGrant Decide(PeerId account) =>
            Volatile.Read(ref _peers)?.Contains(account) ?? true
                ? SessionGrant.All
                : SessionGrant.Of(ServiceNames.View, ServiceNames.Anchors);
    }
}
