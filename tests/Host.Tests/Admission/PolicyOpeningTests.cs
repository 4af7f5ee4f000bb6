using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Host.Access;
using Wetware.Testing;

namespace Wetware.Host.Tests.Admission;

/// <summary>Changes of the policy that would open the cluster, and empty or cut-off policies.</summary>
public sealed class PolicyOpeningTests : IAsyncDisposable
{
    private const string Tenants = "[role.shop]\nqueues = ['shop/*']\n";

    private readonly TestCluster _cluster = new();

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Theory]
    [InlineData(Tenants, null, "every client could read and change all data")]
    [InlineData("[anyone]", null, "every client could read and change all data")]
    [InlineData(Tenants, "[anyone]\nall = true", "member-admin.change, queues.read")]
    [InlineData(Tenants, "[anyone]\nqueues.read = '*'", "every client queues.read without")]
    [InlineData(null, "[anyone]\nall = true", "every client member-admin.change without")]
    [InlineData(null, null, null)]
    [InlineData(null, Tenants, null)]
    [InlineData(null, "[anyone]\nqueues = true", null)]
    [InlineData(Tenants, "[anyone]", null)]
    [InlineData(Tenants, "[role.shop]\nall = true", null)]
    [InlineData(Tenants, "[anyone]\nview = true\nmember-admin.read = true\nqueues = { publish = '*', read = 'public/*' }", null)]
    [InlineData("[anyone]\nall = true", "[anyone]\nall = true\n[role.shop]", null)]
    public void A_change_opens_the_cluster_if_every_client_gains_all_data(string? before, string? after, string? effect)
    {
        var opening = PolicyOpening.Find(Read(before), Read(after));
        Assert.Equal(effect is null, opening is null);
        Assert.Contains(effect ?? "", opening ?? "", StringComparison.Ordinal);
    }

    [Fact]
    public void A_policy_that_is_cut_off_anywhere_is_refused_or_grants_no_further_name()
    {
        using var listed = PeerKey.Create();
        var text = $$"""
            # Tenants
            [anyone]
            view = true
            [role.shop]
            queues = { publish = ["orders/*", 'bills/*'], consume = "shop/*" }
            [role.shop.anchors]
            read = [
              "/jobs/*",
            ]
            [peer.{{listed.Peer}}]
            queues.read = "reports/*"
            """;
        var whole = Read(text)!;
        var granted = whole.Decide(listed.Peer, ["shop"]).Describe(ServiceNames.All).ToHashSet();
        var accepted = 0;
        for (var length = 0; length < text.Length; length++)
        {
            ClusterPolicy? cut = null;
            var failure = Record.Exception(() => cut = Read(length == 0 ? null : text[..length]));
            Assert.True(failure is null or WetwareOptionsException, $"{failure}");
            accepted += failure is null ? 1 : 0;
            Assert.Subset(granted, cut?.Decide(listed.Peer, ["shop"]).Describe(ServiceNames.All).ToHashSet() ?? []);
        }

        Assert.InRange(accepted, 1, text.Length - 1);
    }

    [Fact]
    [Simulated]
    public async Task A_node_opens_its_policy_only_when_that_is_confirmed()
    {
        var options = await ListingAsync("one", "", _cluster.Identity("client").Peer);
        await using var node = await WetwareNode.StartAsync(options with { PolicyFile = null }, cancellationToken: Limit);
        await node.WhenReadyAsync(Limit);
        var members = node.Session.Members;
        await members.SetPolicyAsync("", Limit);
        await members.SetPolicyAsync(Tenants, Limit);

        // The node has not applied the policy yet.
        var refusal = await Assert.ThrowsAnyAsync<WetwareException>(() => members.SetPolicyAsync("", Limit));
        Assert.Equal(FailureReason.Conflict, refusal.Reason);
        refusal = await Assert.ThrowsAnyAsync<WetwareException>(() => members.SetPolicyAsync("[anyone]\nall = true", Limit));
        Assert.Equal(FailureReason.Conflict, refusal.Reason);
        refusal = await Assert.ThrowsAnyAsync<WetwareException>(() => members.Forced.SetPolicyAsync(" \n", Limit));
        Assert.Equal(FailureReason.Invalid, refusal.Reason);
        refusal = await Assert.ThrowsAnyAsync<WetwareException>(() => members.SetPolicyAsync("# Tenants\n", Limit));
        Assert.Contains("the new policy is empty, or has only comments", refusal.Message, StringComparison.Ordinal);

        Assert.True((await node.Session.DryRun.SetPolicyAsync("", Limit)).IsDangerous);
        Assert.False((await node.Session.DryRun.SetPolicyAsync("[anyone]", Limit)).IsDangerous);
        await PolicyTests.UntilPolicyAsync(node);
        Assert.Equal(Tenants, (await members.GetPolicyAsync(Limit)).Text);

        await members.Forced.SetPolicyAsync("", Limit);
        await Eventually.TrueAsync(async () => (await members.GetPolicyAsync(Limit)).Source.Length == 0);
    }

    [Theory]
    [InlineData("", null)]
    [InlineData("[anyone]", null)]
    [InlineData("[anyone]\nview = true\n", "view")]
    [InlineData("[role.shop]\nall = true\n", null)]
    [Simulated]
    public async Task A_listed_peer_without_a_section_gets_only_what_anyone_gets(string text, string? grant)
    {
        var (file, peer) = _cluster.Identity("client");
        File.Delete(Path.ChangeExtension(file, ".cert"));
        await using var node = await WetwareNode.StartAsync(await ListingAsync("one", text, peer), cancellationToken: Limit);
        if (grant is null)
        {
            var refusal = await Assert.ThrowsAnyAsync<WetwareException>(() => ClosedNodes.ConnectAsync(node, file));
            Assert.Contains("grants it nothing", refusal.Message, StringComparison.Ordinal);
            return;
        }

        await using var client = await ClosedNodes.ConnectAsync(node, file);
        Assert.Equal([grant], client.Session.Account.Grants);
    }

    [Fact]
    [Simulated]
    [NeedsVirtualTime]
    public async Task A_listed_peer_has_the_roles_of_its_certificate_until_that_ends()
    {
        var (file, peer) = _cluster.Identity("client");
        var end = DateTimeOffset.UtcNow.AddMinutes(1);
        var certificate = MembershipCertificate.Issue(_cluster.Authority, "ww", peer, end, MembershipCertificate.AdminRole);
        await File.WriteAllTextAsync(Path.ChangeExtension(file, ".cert"), Convert.ToBase64String(certificate), Limit);
        var options = await ListingAsync("one", "[anyone]\nview = true", peer) with { Authority = $"{_cluster.Authority.Peer}" };
        _cluster.Identity("one", MembershipCertificate.NodeRole);
        await using var node = await WetwareNode.StartAsync(options, cancellationToken: Limit);
        await using var client = await ClosedNodes.ConnectAsync(node, file);
        Assert.Equal("its role", client.Session.Account.Rule);

        await Task.Delay(TimeSpan.FromSeconds(70), Limit);
        Assert.Equal(["view"], client.Session.Account.Grants);
    }

    [Fact]
    [Simulated]
    public async Task A_listed_node_joins_only_with_the_section_that_its_refusal_names()
    {
        PeerId[] peers = [_cluster.Identity("one").Peer, _cluster.Identity("two").Peer];
        var text = $"[anyone]\nview = true\n[peer.{peers[0]}]\nall = true\n";
        await using var one = await WetwareNode.StartAsync(await ListingAsync("one", text, peers), cancellationToken: Limit);
        var second = await ListingAsync("two", text, peers) with { Join = [$"{one.Addresses[0]}"], JoinTimeout = TimeSpan.FromSeconds(5) };
        var refusal = await Assert.ThrowsAnyAsync<WetwareException>(() => WetwareNode.StartAsync(second, cancellationToken: Limit));
        Assert.Contains($"a section [peer.{peers[1]}] with 'all = true'", refusal.Message, StringComparison.Ordinal);

        text += $"[peer.{peers[1]}]\nall = true\n";
        await ListingAsync("one", text, peers);
        await ListingAsync("two", text, peers);
        await Eventually.TrueAsync(async () => (await one.Session.Members.GetPolicyAsync(Limit)).Text == text);
        await using var two = await WetwareNode.StartAsync(second, cancellationToken: Limit);
        await two.WhenReadyAsync(Limit);
    }

    private async Task<WetwareOptions> ListingAsync(string name, string policy, params PeerId[] listed)
    {
        var file = Path.Combine(_cluster.Folder, name + ".toml");
        await File.WriteAllTextAsync(file, policy, Limit);
        var folder = Directory.CreateDirectory(Path.Combine(_cluster.Folder, name)).FullName;
        File.Delete(Path.Combine(folder, "identity.cert"));
        return new()
        {
            Allow = [.. listed.Select(static peer => $"{peer}")],
            DataFolder = folder,
            PolicyFile = file,
        };
    }

    private static ClusterPolicy? Read(string? text) => text is null ? null : PolicyReader.Read(text, "test.toml", ServiceNames.All);
}
