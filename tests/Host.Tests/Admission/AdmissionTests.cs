using System.Text;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Host.Sessions;
using Wetware.Host.Tests.Hosting;
using Wetware.Protocol.Routing;
using Wetware.Testing;

namespace Wetware.Host.Tests.Admission;

/// <summary>Keys decide who belongs to a cluster, not network access. Tested with real nodes and with strangers.</summary>
[Long]
[Simulated]
public sealed class AdmissionTests : IAsyncDisposable
{
    private readonly TestCluster _cluster = new();

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    /// <summary>The first case proves that the stranger knows the protocol: an open cluster gives it everything.</summary>
    [Theory]
    [InlineData("open")]
    [InlineData("secret")]
    [InlineData("allowed")]
    [InlineData("policy")]
    public async Task A_stranger_can_neither_read_nor_send_gossip(string how)
    {
        await using var node = await WetwareNode.StartAsync(Options(how), cancellationToken: Limit);
        using var subscription = await node.Session.Topics.SubscribeAsync("news", cancellationToken: Limit);
        using var stranger = new GossipStranger(node);
        var isMember = false;
        for (var i = 0; i < 60 && !isMember; i++)
        {
            await stranger.TakePartAsync(5);
            isMember = await node.Session.QueryAsync(Query.All, Limit).AnyAsync(member => member.Peer == stranger.Peer, Limit);
        }

        await node.Session.Topics.PublishAsync("news", "secret"u8.ToArray(), Limit);
        await stranger.TakePartAsync(100, static one => one.Heard.Contains("secret"));

        // Only a message from the node shows that the stranger has a link on which to send.
        await stranger.PublishAsync("news", "lies");
        await stranger.TakePartAsync(20);
        await node.Session.Topics.PublishAsync("news", "end"u8.ToArray(), Limit);

        // An open cluster also delivers the stranger's message, either before or after the "end" message.
        var isOpen = how == "open";
        var heard = new HashSet<string>();
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(Limit);
        deadline.CancelAfter(TimeSpan.FromMinutes(2));
        await foreach (var message in subscription.ReadAsync(deadline.Token))
        {
            heard.Add(Encoding.UTF8.GetString(message.Data.Span));
            if (heard.Contains("end") && (heard.Contains("lies") || !isOpen))
            {
                break;
            }
        }

        Assert.Equal(isOpen, isMember);
        Assert.Equal(isOpen, stranger.Knows > 0);
        Assert.Equal(isOpen, stranger.Heard.Contains("secret"));
        Assert.Equal(isOpen, heard.Contains("lies"));
    }

    [Fact]
    public async Task The_authority_lets_nodes_and_clients_in_and_out()
    {
        await using var one = await _cluster.StartClosedAsync("one");
        await using var two = await _cluster.StartClosedAsync("two", one);
        await ClosedNodes.UntilAsync(one, 2);

        var stranger = await Assert.ThrowsAnyAsync<WetwareException>(() => ClosedNodes.ConnectAsync(one, null));
        Assert.Contains("it may not let peer", stranger.Message, StringComparison.Ordinal);
        var (file, peer) = _cluster.Identity("client", "client");
        await using var client = await ClosedNodes.ConnectAsync(one, file);
        Assert.Equal(2, (await client.Session.QueryAsync(Query.All, Limit).ToListAsync(Limit)).Count);

        // Its certificate is for a client, so it cannot join as a node.
        var outsider = await Assert.ThrowsAnyAsync<WetwareException>(() => _cluster.StartClosedAsync("client", one));
        Assert.Contains("not for a node", outsider.Message, StringComparison.Ordinal);

        // A revocation on one node applies to the other.
        await using var other = await ClosedNodes.ConnectAsync(two, file);
        await one.Session.Members.RevokeAsync(MembershipCertificate.Revoke(_cluster.Authority, "ww", peer), Limit);
        await EndAsync(client);
        await EndAsync(other);
        await ClosedNodes.UntilRefusedAsync(() => ClosedNodes.ConnectAsync(two, file));

        await one.Session.Members.Forced.RevokeAsync(MembershipCertificate.Revoke(_cluster.Authority, "ww", two.Peer), Limit);
        await ClosedNodes.UntilAsync(one, 1);
    }

    [Fact]
    public async Task A_new_member_heeds_revocations_before_it_has_the_state()
    {
        await using var cluster = new TestCluster(WetwareOptions.Default with { SnapshotBytesPerSecond = 1 << 20 });
        var (before, during) = (cluster.Identity("before", "admin"), cluster.Identity("during", "admin"));
        await using var one = await cluster.StartClosedAsync("one");

        // The transfer of this state takes longer than the test waits.
        var ballast = await one.Session.Queues.OpenAsync("ballast", default, Limit);
        for (var i = 0; i < 16; i++)
        {
            await ballast.PublishAsync(new byte[4 << 20], default, Limit);
        }

        await one.Session.Members.RevokeAsync(MembershipCertificate.Revoke(cluster.Authority, "ww", before.Peer), Limit);
        await using var two = await cluster.StartClosedAsync("two", one);
        await Assert.ThrowsAnyAsync<WetwareException>(() => ClosedNodes.ConnectAsync(two, before.File));

        await using var admin = await ClosedNodes.ConnectAsync(two, during.File);
        var closed = admin.Closed;
        await one.Session.Members.RevokeAsync(MembershipCertificate.Revoke(cluster.Authority, "ww", during.Peer), Limit);
        await closed.WaitAsync(TimeSpan.FromSeconds(50), Limit);
        await ClosedNodes.UntilRefusedAsync(() => ClosedNodes.ConnectAsync(two, during.File));
    }

    /// <summary>Without the replicated state, the node still refuses the revoked peer.</summary>
    [Fact]
    public async Task A_node_keeps_revocations_on_its_own_disk()
    {
        var (file, peer) = _cluster.Identity("client", "client");
        await using (var node = await _cluster.StartClosedAsync("one"))
        {
            await using var client = await ClosedNodes.ConnectAsync(node, file);
            await node.Session.Members.RevokeAsync(MembershipCertificate.Revoke(_cluster.Authority, "ww", peer), Limit);
            await EndAsync(client);
        }

        Directory.Delete(Path.Combine(_cluster.Folder, "one", "log"), recursive: true);
        // Without this marker file, a node whose log is missing refuses to found a cluster.
        await File.WriteAllTextAsync(Path.Combine(_cluster.Folder, "one", "new"), "", Limit);
        await using var again = await _cluster.StartClosedAsync("one");
        await Assert.ThrowsAnyAsync<WetwareException>(() => ClosedNodes.ConnectAsync(again, file));
        await using var other = await ClosedNodes.ConnectAsync(again, _cluster.Identity("other", "client").File);
    }

    /// <summary>Nodes with both kinds of keys, an authority that is replaced, and certificates that are renewed while the nodes
    /// run.</summary>
    [Fact]
    public async Task The_authority_is_replaced_without_a_restart()
    {
        _cluster.Identity("one", KeyKind.Ed25519, _cluster.Authority, MembershipCertificate.NodeRole);
        await using var one = await _cluster.StartClosedAsync("one");
        await using var two = await _cluster.StartClosedAsync("two", one);
        await ClosedNodes.UntilAsync(one, 2);
        Assert.StartsWith("12D3KooW", one.Peer.ToString(), StringComparison.Ordinal);
        await using var old = await ClosedNodes.ConnectAsync(two, _cluster.Identity("old", "admin").File);

        using var next = PeerKey.Create(KeyKind.Ed25519);
        await old.Session.Members.RevokeAsync(MembershipCertificate.Succeed(_cluster.Authority, "ww", next), Limit);
        var file = _cluster.Identity("new", KeyKind.Ecdsa, next, "admin").File;
        await using var client = await SettledAsync(one, file);
        await using var other = await SettledAsync(two, file);
        await old.Session.FirstAsync(Query.All, Limit);

        // The old authority cannot revoke its successor. Both nodes get new certificates, and stay members after the old key is revoked.
        await Assert.ThrowsAnyAsync<WetwareException>(() =>
            old.Session.Members.RevokeAsync(MembershipCertificate.Revoke(_cluster.Authority, "ww", next.Peer), Limit)
        );
        foreach (var node in new[] { "one", "two" })
        {
            _cluster.Identity(node, KeyKind.Ecdsa, next, MembershipCertificate.NodeRole);
        }

        await client.Session.Members.RevokeAsync(MembershipCertificate.Revoke(next, "ww", _cluster.Authority.Peer), Limit);
        await EndAsync(old);
        await ClosedNodes.UntilAsync(one, 2);
        await using var third = await JoinAsync("three", next, one);
        await ClosedNodes.UntilAsync(two, 3);
    }

    [Fact]
    public async Task A_node_that_has_missed_the_replacement_of_the_authority_returns()
    {
        await using var one = await _cluster.StartClosedAsync("one");
        await using var two = await _cluster.StartClosedAsync("two", one);
        await using (await _cluster.StartClosedAsync("three", one))
        {
            await one.UntilVotersAsync(3);
        }

        using var next = PeerKey.Create();
        var thief = _cluster.Identity("thief", "admin").File;
        await one.Session.Members.RevokeAsync(MembershipCertificate.Succeed(_cluster.Authority, "ww", next), Limit);
        Array.ForEach(["one", "two", "three"], node => _cluster.Identity(node, KeyKind.Ecdsa, next, MembershipCertificate.NodeRole));
        await one.Session.Members.RevokeAsync(MembershipCertificate.Revoke(next, "ww", _cluster.Authority.Peer), Limit);
        var admin = _cluster.Identity("admin", KeyKind.Ecdsa, next, "admin").File;
        await (await SettledAsync(one, admin)).DisposeAsync();
        await (await SettledAsync(two, admin)).DisposeAsync();

        await using var three = await _cluster.StartClosedAsync("three", one, two);
        await using var client = await SettledAsync(three, admin);
        await ClosedNodes.UntilAsync(three, 3);
        await Assert.ThrowsAnyAsync<WetwareException>(() => ClosedNodes.ConnectAsync(three, thief));
    }

    [Fact]
    public void A_certificate_that_came_before_its_issuer_was_known_counts_afterwards()
    {
        using var next = PeerKey.Create();
        var (peer, end) = (_cluster.Identity("peer").Peer, DateTimeOffset.UtcNow.AddDays(1));
        var options = WetwareOptions.Default with { Authority = _cluster.Authority.Peer.ToString() };
        var admission = new Access.ClusterAdmission(
            PeerId.None,
            options,
            new(options),
            new("ww", _cluster.Authority.Peer),
            TimeProvider.System
        );
        foreach (var issuer in new[] { _cluster.Authority, next })
        {
            Assert.Null(admission.Refuse(peer, MembershipCertificate.Issue(issuer, "ww", peer, end, ["node"]), asNode: true));
        }

        admission.Authorities.Accept(MembershipCertificate.Succeed(_cluster.Authority, "ww", next));
        admission.Authorities.Accept(MembershipCertificate.Revoke(next, "ww", _cluster.Authority.Peer));
        Assert.Null(admission.Refuse(peer, default, asNode: true));
    }

    [Fact]
    public async Task Only_the_authority_revokes()
    {
        await using var node = await _cluster.StartClosedAsync("one");
        using var mallory = PeerKey.Create();
        var refused = await Assert.ThrowsAnyAsync<WetwareException>(() =>
            node.Session.Members.RevokeAsync(MembershipCertificate.Revoke(mallory, "ww", node.Peer), Limit)
        );
        Assert.Contains("not signed by this cluster's authority", refused.Message, StringComparison.Ordinal);
    }

    private WetwareOptions Options(string how)
    {
        var options = WetwareOptions.Default with { DataFolder = Path.Combine(_cluster.Folder, "node") };
        return how switch
        {
            "allowed" => options with { Allow = [_cluster.Authority.Peer.ToString()] },
            "policy" => options with { SessionPolicy = SessionPolicies.Deny, Open = true },
            "secret" => options,
            _ => options with { Open = true },
        };
    }

    private static Task<WetwareException> EndAsync(WetwareClient client) =>
        ClosedNodes.EndAsync(stop => client.Session.FirstAsync(Query.All, stop));

    /// <summary>Starts a node once the one that it joins has read its new certificate.</summary>
    private Task<WetwareNode> JoinAsync(string name, PeerKey authority, WetwareNode known) =>
        Eventually.SucceedsAsync(
            () => _cluster.StartClosedAsync(name, policy: null, authority, known),
            (WetwareException early) => early.Message.Contains("no certificate", StringComparison.Ordinal)
        );

    /// <summary>Connects once the node has learned of the certificate's authority.</summary>
    private static Task<WetwareClient> SettledAsync(WetwareNode node, string identity) =>
        Eventually.SucceedsAsync(() => ClosedNodes.ConnectAsync(node, identity), static (WetwareException _) => true);
}
