using Wetware.Client;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Protocol.Wire;

namespace Wetware.Host.Tests.Sessions;

/// <summary>Least authority: internal services of nodes stay between nodes, and a session contains only the granted services.</summary>
public sealed class LeastAuthorityTests : IDisposable
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(30);
    private readonly string _folder = Directory.CreateTempSubdirectory("ww-test-").FullName;
    private readonly PeerKey _key = PeerKey.Create();

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        Directory.Delete(_folder, recursive: true);
        _key.Dispose();
    }

    [Fact]
    public async Task A_client_has_no_access_to_the_services_between_nodes()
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
        await using var client = await new Dialer(_key, "ww", security, s_timeout).DialAsync(node.Addresses[0], PeerId.None, Limit);
        Assert.True(client.Consensus.Capability.IsNull);
        Assert.True(client.Gossip.Capability.IsNull);

        // The session does not lead to these services either, because every program may get the whole session.
        var all = new WetwareSession(client.Session).Granted;
        Assert.Equal(ServiceNames.All.Order(StringComparer.Ordinal), all.Order(StringComparer.Ordinal));
    }

    [Fact]
    public void A_program_gets_only_the_granted_services()
    {
        using var anchor = Anchor.Client.Serve(new NoAnchor());
        using var held = HeldSession.Make(wire => wire.SetAnchor(anchor));
        var session = new WetwareSession(held);
        using (var given = HeldSession.Make(wire => session.Write(wire, [])))
        {
            Assert.Empty(new WetwareSession(given).Granted);
        }

        using (var given = HeldSession.Make(wire => session.Write(wire, [ServiceNames.Anchors])))
        {
            Assert.Equal([ServiceNames.Anchors], new WetwareSession(given).Granted);
        }

        var missing = Assert.Throws<WetwareException>(() => HeldSession.Make(wire => session.Write(wire, [ServiceNames.Queues])));
        Assert.Equal("this session does not hold 'queues'; it holds anchors", missing.Message);
        var denied = Assert.ThrowsAny<WetwareException>(() => session.Services.Find("some"));
        Assert.Equal("the node does not grant 'registry' to this session", denied.Message);
    }

    private sealed class NoAnchor : Anchor.IServer;
}
