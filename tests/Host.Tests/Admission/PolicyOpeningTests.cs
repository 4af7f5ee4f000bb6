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
        var opening = PolicyOpening.Find(Read(before), Read(after), []);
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
            if (failure is null && PolicyOpening.Find(whole, cut, [listed.Peer]) is null)
            {
                accepted++;
                Assert.True(cut!.Names(listed.Peer));
            }

            Assert.Subset(granted, cut?.Decide(listed.Peer, ["shop"]).Describe(ServiceNames.All).ToHashSet() ?? []);
        }

        // Only two truncations are accepted: just before and just after the line break that follows the last header.
        Assert.Equal(2, accepted);
    }

    [Fact]
    [Simulated]
    public async Task A_removal_or_a_grant_states_its_intent_and_a_missing_section_does_not()
    {
        var peer = _cluster.Identity("client").Peer;
        var options = await ListingAsync("one", "", peer);
        await using var node = await WetwareNode.StartAsync(options with { PolicyFile = null }, cancellationToken: Limit);
        await node.WhenReadyAsync(Limit);
        var members = node.Session.Members;
        await members.SetPolicyAsync($"[anyone]\nall = true\n[peer.{peer}]", Limit);
        await PolicyTests.UntilPolicyAsync(node);
        var refusal = await Assert.ThrowsAnyAsync<WetwareException>(() => members.SetPolicyAsync("[anyone]", Limit));
        Assert.Equal(FailureReason.Conflict, refusal.Reason);

        await members.SetPolicyAsync("", Limit);
        await Eventually.TrueAsync(async () => (await members.GetPolicyAsync(Limit)).Source.Length == 0);
    }

    [Fact]
    [Simulated]
    public async Task A_strict_node_removes_the_policy_only_when_that_is_confirmed()
    {
        var options = await ListingAsync("one", "", _cluster.Identity("client").Peer);
        await using var node = await WetwareNode.StartAsync(options with { PolicyFile = null, Strict = true }, cancellationToken: Limit);
        await node.WhenReadyAsync(Limit);
        var members = node.Session.Members;
        await members.SetPolicyAsync("", Limit);
        await members.SetPolicyAsync(Tenants, Limit);

        // The node has not applied the policy yet.
        var refusal = await Assert.ThrowsAnyAsync<WetwareException>(() => members.SetPolicyAsync("", Limit));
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

    [Fact]
    [Simulated]
    public async Task A_listed_peer_does_not_get_all_rights_from_an_empty_or_cut_off_file()
    {
        var peer = _cluster.Identity("client").Peer;
        var (file, text) = (Path.Combine(_cluster.Folder, "policy.toml"), $"[anyone]\nview = true\n[peer.{peer}]\n");
        var options = WetwareOptions.Default with
        {
            Allow = [$"{peer}"],
            DataFolder = Path.Combine(_cluster.Folder, "one"),
            PolicyFile = file,
        };
        await File.WriteAllTextAsync(file, "", Limit);
        var refusal = await Assert.ThrowsAsync<WetwareOptionsException>(() => WetwareNode.StartAsync(options, cancellationToken: Limit));
        Assert.Contains("policy.toml is empty", refusal.Message, StringComparison.Ordinal);

        await File.WriteAllTextAsync(file, text, Limit);
        var log = new Warnings();
        var node = await WetwareNode.StartAsync(options, log, Limit);
        await File.WriteAllTextAsync(file, "[anyone]\nview = true\n", Limit);
        await Eventually.TrueAsync(() => log.Lines.Any(line => line.Contains($"it lacks [peer.{peer}]", StringComparison.Ordinal)));
        Assert.Equal(text, (await node.Session.Members.GetPolicyAsync(Limit)).Text);

        // The file is still cut off at the next start.
        await Eventually.TrueAsync(() => File.Exists(Path.Combine(options.DataFolder, "restricted")));
        await node.DisposeAsync();
        refusal = await Assert.ThrowsAsync<WetwareOptionsException>(() => WetwareNode.StartAsync(options, cancellationToken: Limit));
        Assert.Contains($"may be cut off, and would open the cluster: it lacks [peer.{peer}]", refusal.Message, StringComparison.Ordinal);
        await using var confirmed = await WetwareNode.StartAsync(options with { DropSecurity = ["policy"] }, cancellationToken: Limit);
    }

    [Theory]
    [InlineData("[anyone]")]
    [InlineData("[anyone]\nview = true\n")]
    [Simulated]
    public async Task Only_a_strict_first_start_refuses_a_file_that_ends_before_its_first_peer(string text)
    {
        var options = await ListingAsync("one", text, _cluster.Identity("client").Peer);
        for (var start = 0; start < 2; start++)
        {
            var refusal = await Assert.ThrowsAsync<WetwareOptionsException>(() =>
                WetwareNode.StartAsync(options with { Strict = true }, cancellationToken: Limit)
            );
            Assert.Contains("may be cut off, and would open the cluster: it has no section", refusal.Message, StringComparison.Ordinal);
        }

        var log = new Warnings();
        await (await WetwareNode.StartAsync(options, log, Limit)).DisposeAsync();
        Assert.Contains(log.Lines, line => line.Contains($"they have all rights: {options.Allow[0]}", StringComparison.Ordinal));
        await using var again = await WetwareNode.StartAsync(options, cancellationToken: Limit);
    }

    [Fact]
    [Simulated]
    public async Task A_new_node_does_not_join_with_a_file_that_lacks_a_section_of_the_member()
    {
        PeerId[] peers = [.. ((string[])["shop", "clerk", "one", "two"]).Select(name => _cluster.Identity(name).Peer)];
        var cut = $"[peer.{peers[0]}]\nview = true\n";
        var whole = cut + $"[peer.{peers[1]}]\nview = true\n";
        await using var one = await WetwareNode.StartAsync(await ListingAsync("one", whole, peers), cancellationToken: Limit);
        for (var start = 0; start < 2; start++)
        {
            var refusal = await Assert.ThrowsAsync<WetwareOptionsException>(() => JoinAsync(cut));
            Assert.Contains($"it lacks [peer.{peers[1]}]", refusal.Message, StringComparison.Ordinal);
        }

        await using var two = await JoinAsync(whole);

        async Task<WetwareNode> JoinAsync(string text) =>
            await WetwareNode.StartAsync(
                await ListingAsync("two", text, peers) with
                {
                    Join = [$"{one.Addresses[0]}"],
                },
                cancellationToken: Limit
            );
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
