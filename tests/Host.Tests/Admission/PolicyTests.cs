using Wetware.Client;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Protocol.Queues;
using Wetware.Protocol.Routing;
using Wetware.Protocol.Wire;
using Wetware.Testing;

namespace Wetware.Host.Tests.Admission;

/// <summary>What clients may do by a policy, on real nodes.</summary>
[Long]
[Simulated]
public sealed class PolicyTests : IAsyncDisposable
{
    private const string Policy = """
        [anyone]
        view = true
        member-admin = { read = true }

        [role.worker]
        queues = { publish = ["bills/*"], consume = ["orders/*"] }
        pubsub = { subscribe = ["news/*"] }
        anchors = { read = ["/jobs/*"], write = ["/jobs/done/*"] }
        registry = { provide = "shop", find = "*" }

        [role.shop]
        queues = { publish = "shop/*", consume = "shop/*", write = ["shop/*", "shop/k*", "consumers/*"], bytes-max = "10KiB" }
        """;

    private readonly TestCluster _cluster = new();

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task The_clients_of_a_tenant_share_its_quota_in_all_groups()
    {
        await using var node = await _cluster.StartClosedAsync("one", PolicyFile());
        await node.WhenReadyAsync(Limit);
        await node.Session.Groups.GrowAsync(2, 3, TimeSpan.FromMinutes(1), Limit);
        await node.Session.Queues.Placed(QueuePlacement.In(new(2))).OpenAsync("shop/far", default, Limit);
        await node.Session.Queues.OpenAsync("shop/near", default, Limit);
        await (await node.Session.Queues.OpenAsync("other", default, Limit)).PublishAsync(new byte[20_000], default, Limit);

        await using var first = await ClosedNodes.ConnectAsync(node, _cluster.Identity("first", "shop").File);
        Assert.Contains("queues.bytes-max=10KiB", first.Session.Account.Grants);
        await DeniedAsync(() => first.Session.Queues.FindAsync("other", Limit));
        var (far, payload) = (await first.Session.Queues.FindAsync("shop/far", Limit), new byte[6_000]);
        await far.PublishAsync(payload, default, Limit);

        await using var second = await ClosedNodes.ConnectAsync(node, _cluster.Identity("second", "shop").File);
        var near = await second.Session.Queues.FindAsync("shop/near", Limit);
        foreach (var queue in new[] { far, near })
        {
            var refusal = await Assert.ThrowsAnyAsync<WetwareException>(() => queue.PublishAsync(payload, default, Limit).AsTask());
            Assert.Equal(FailureReason.Exhausted, refusal.Reason);
            Assert.Equal(new ExceededLimit("queues.bytes-max", 10 << 10), refusal.Limit);
            Assert.Matches(@"^the queues .*\(queues.bytes-max=10KiB\)", refusal.Message);
        }

        await (await far.ConsumeAsync(null, Limit).FirstAsync(Limit)).AckAsync(Limit);
        await near.PublishAsync(payload, default, Limit);
    }

    [Fact]
    public async Task Keys_count_for_all_clients_that_can_write_them()
    {
        await using var node = await _cluster.StartClosedAsync("one", PolicyFile());
        await node.Session.Keys.PutAsync("shopping", new byte[20_000], default, Limit);
        await node.Session.Keys.PutAsync("shop/k1", default, default, Limit);
        await using var first = await ClosedNodes.ConnectAsync(node, _cluster.Identity("first", "shop").File);
        await first.Session.Keys.PutAsync("shop/k1", new byte[6_000], default, Limit);

        await using var second = await ClosedNodes.ConnectAsync(node, _cluster.Identity("second", "shop").File);
        var keys = second.Session.Keys;
        var refusal = await Assert.ThrowsAnyAsync<WetwareException>(() => keys.PutAsync("shop/k2", new byte[6_000], default, Limit));
        Assert.Equal(FailureReason.Exhausted, refusal.Reason);
        await keys.PutAsync("shop/k2", new byte[4_000], default, Limit);
    }

    [Fact]
    public async Task A_message_needs_room_in_the_quota_for_its_dedupe_key()
    {
        const int Room = (10 << 10) - 32 - QueueLimits.DedupeKeyBytes;
        await using var node = await _cluster.StartClosedAsync("one", PolicyFile());
        await node.Session.Queues.OpenAsync("shop/once", new(Dedupe: true), Limit);
        await using var client = await ClosedNodes.ConnectAsync(node, _cluster.Identity("first", "shop").File);
        var (queue, keyed) = (await client.Session.Queues.FindAsync("shop/once", Limit), PublishOptions.Keyed("k"));
        var refusal = await Assert.ThrowsAnyAsync<WetwareException>(() => queue.PublishAsync(new byte[Room + 1], keyed, Limit).AsTask());
        Assert.Equal(FailureReason.Exhausted, refusal.Reason);
        await queue.PublishAsync(new byte[Room], keyed, Limit);
    }

    [Fact]
    public async Task Messages_in_outboxes_and_large_values_count_towards_a_quota()
    {
        await using var node = await _cluster.StartClosedAsync("one", PolicyFile());
        await node.WhenReadyAsync(Limit);
        await node.Session.Groups.GrowAsync(2, 3, TimeSpan.FromMinutes(1), Limit);
        var (payload, queues) = (new byte[6_000], node.Session.Queues);
        foreach (var name in new[] { "shop/full", "other" })
        {
            // The second message stays in an outbox of a group in which the tenant has no queue.
            var full = await queues.OpenAsync(name, new(MessagesMax: 1), Limit);
            await full.PublishAsync(default, default, Limit);
            await queues.Transaction(new(2)).Publish(full, payload).Put("k", payload).CommitAsync(Limit);
        }

        var (file, _) = _cluster.Identity("first", "shop");
        await using var client = await ClosedNodes.ConnectAsync(node, file);
        var keys = client.Session.Keys.In(new(2));
        await keys.PutAsync("shop/a", new byte[3_000], default, Limit);
        await RefusedAsync();

        // The split moves the queue to a new group without renaming the outbox. The outbox must still count towards the tenant's quota.
        await node.Session.Groups.SplitAsync(new(1), new() { Queues = ["shop/full"] }, TimeSpan.FromMinutes(1), Limit);
        await RefusedAsync();
        await keys.PutAsync("shop/small", new byte[500], default, Limit);
        await keys.DeleteAsync("shop/a", null, Limit);
        await keys.PutAsync("shop/b", new byte[3_000], default, Limit);

        async Task RefusedAsync()
        {
            var refusal = await Assert.ThrowsAnyAsync<WetwareException>(() => keys.PutAsync("shop/b", new byte[3_000], default, Limit));
            Assert.Equal(FailureReason.Exhausted, refusal.Reason);
        }
    }

    [Fact]
    public async Task Dedupe_keys_and_small_keys_count_towards_a_quota_that_leaves_room_for_consumers()
    {
        await using var node = await _cluster.StartClosedAsync("one", PolicyFile());
        await node.WhenReadyAsync(Limit);
        var queue = await node.Session.Queues.OpenAsync("shop/q", new(Dedupe: true), Limit);
        await Task.WhenAll(
            Enumerable.Range(0, 600).Select(i => queue.PublishAsync(default, new() { Key = BitConverter.GetBytes(i) }, Limit).AsTask())
        );
        await queue.PurgeAsync(cancellationToken: Limit);
        await using var client = await ClosedNodes.ConnectAsync(node, _cluster.Identity("first", "shop").File);
        await client.Session.Keys.PutAsync("shop/a", new byte[400], default, Limit);
        var refusal = await Assert.ThrowsAnyAsync<WetwareException>(() =>
            client.Session.Keys.PutAsync("shop/b", new byte[400], default, Limit)
        );
        Assert.Equal(FailureReason.Exhausted, refusal.Reason);
        await client.Session.Keys.PutAsync("consumers/shop/q/1", new byte[400], default, Limit);
    }

    [Fact]
    public async Task A_client_can_do_exactly_what_its_sections_grant()
    {
        await using var node = await _cluster.StartClosedAsync("one", PolicyFile());
        await using var admin = await ClosedNodes.ConnectAsync(node, _cluster.Identity("admin", "admin").File);
        var orders = await admin.Session.Queues.OpenAsync("orders/1", cancellationToken: Limit);
        await orders.PublishAsync("tea"u8.ToArray(), cancellationToken: Limit);
        await admin.Session.Queues.OpenAsync("bills/1", cancellationToken: Limit);

        var (file, peer) = _cluster.Identity("worker", "worker");
        await using var client = await ClosedNodes.ConnectAsync(node, file);
        var worker = client.Session;
        Assert.Equal((peer, "worker"), (worker.Account.Peer, Assert.Single(worker.Account.Roles)));
        Assert.EndsWith(
            " is not granted to peer " + peer + " by " + worker.Account.Rule,
            await DeniedAsync(() => worker.Crawls.ListAsync(Limit)),
            StringComparison.Ordinal
        );

        // Queues.
        var commands = worker.Queues.Commands;
        var bills = await worker.Queues.OpenAsync("bills/1", cancellationToken: Limit);
        await bills.PublishAsync("1"u8.ToArray(), cancellationToken: Limit);
        Assert.StartsWith(
            "'queues.consume=bills/1'",
            await DeniedAsync(() => commands.QueryAsync(QueueQuery.Scan(bills.Id, 0, 1), Limit)),
            StringComparison.Ordinal
        );
        var seen = await worker.Queues.OpenAsync("orders/1", cancellationToken: Limit);
        Assert.StartsWith(
            "'queues.publish=orders/1'",
            await DeniedAsync(() => seen.PublishAsync("2"u8.ToArray(), cancellationToken: Limit).AsTask()),
            StringComparison.Ordinal
        );
        await using (var messages = seen.ConsumeAsync(cancellationToken: Limit).GetAsyncEnumerator(Limit))
        {
            Assert.True(await messages.MoveNextAsync());
        }

        Assert.StartsWith(
            "'queues.manage=orders/2'",
            await DeniedAsync(() => worker.Queues.OpenAsync("orders/2", cancellationToken: Limit)),
            StringComparison.Ordinal
        );
        Assert.StartsWith(
            "'queues.manage=secret'",
            await DeniedAsync(() => worker.Queues.OpenAsync("secret", cancellationToken: Limit)),
            StringComparison.Ordinal
        );
        Assert.StartsWith(
            "'queues=secret'",
            await DeniedAsync(() => commands.QueryAsync(QueueQuery.Find("secret"), Limit)),
            StringComparison.Ordinal
        );
        Assert.Equal(2, (await commands.QueryAsync(QueueQuery.Queues, Limit)).Queues.Count);
        await CheckOthersAsync(worker);
    }

    private static async Task CheckOthersAsync(WetwareSession worker)
    {
        using (await worker.Topics.SubscribeAsync("news/today", cancellationToken: Limit)) { }
        Assert.StartsWith(
            "'pubsub.publish=news/today'",
            await DeniedAsync(() => worker.Topics.PublishAsync("news/today", default, Limit)),
            StringComparison.Ordinal
        );
        await worker.StatusAsync(Limit);
        await DeniedAsync(() => worker.OpenBackupAsync(cancellationToken: Limit));
        await DeniedAsync(() => worker.Members.SetPolicyAsync("", Limit));
    }

    /// <summary>
    /// Node two decides by itself what the client may do with its anchors, even if the client's calls arrive through node one.
    /// </summary>
    [Fact]
    public async Task Anchors_are_limited_by_path_on_every_node()
    {
        await using var one = await _cluster.StartClosedAsync("one");
        await using var two = await _cluster.StartClosedAsync("two", one);
        await ClosedNodes.UntilAsync(one, 2);
        await one.Session.Members.SetPolicyAsync(Policy, Limit);
        await UntilPolicyAsync(one);
        await UntilPolicyAsync(two);
        await using var client = await ClosedNodes.ConnectAsync(one, _cluster.Identity("worker", "worker").File);
        foreach (var node in new[] { one, two })
        {
            var anchors = client.Session.Anchors;
            await node.Session.Anchors.StoreAsync($"/{node.Peer}/jobs/1", "a"u8.ToArray(), cancellationToken: Limit);
            await node.Session.Anchors.StoreAsync($"/{node.Peer}/secret", "b"u8.ToArray(), cancellationToken: Limit);
            Assert.Equal("a"u8.ToArray(), (await anchors.LoadAsync($"/{node.Peer}/jobs/1", Limit)).Data.ToArray());
            Assert.Equal(["jobs"], await anchors.ListAsync($"/{node.Peer}", Limit));
            Assert.True(await anchors.StoreAsync($"/{node.Peer}/jobs/done/1", "c"u8.ToArray(), cancellationToken: Limit));
            foreach (var path in new[] { "secret", "jobs/../secret", "./jobs//..//secret", "jobs" })
            {
                await DeniedAsync(() => anchors.LoadAsync($"/{node.Peer}/{path}", Limit));
            }

            await DeniedAsync(() => anchors.StoreAsync($"/{node.Peer}/jobs/1", "d"u8.ToArray(), overwrite: true, Limit));

            // This path resolves to /secret. The root of the anchor tree contains only nodes, so it is not found.
            var above = await Assert.ThrowsAnyAsync<WetwareException>(() => anchors.LoadAsync($"/{node.Peer}/jobs/../../secret", Limit));
            Assert.Equal(FailureReason.NotFound, above.Reason);

            // The node's session, which every anchor of a node contains, has no more rights than the client.
            using var value = await anchors.LoadAsync($"/{node.Peer}", Limit);
            Assert.DoesNotContain(ServiceNames.Crawls, value.Session!.Granted);
            await DeniedAsync(() => value.Session.Queues.OpenAsync("secret", cancellationToken: Limit));
        }
    }

    /// <summary>A capability that a client passed on ends with the client's rights, also for the one who received it.</summary>
    [Fact]
    public async Task A_change_ends_what_was_granted_before_and_passed_on()
    {
        await using var node = await _cluster.StartClosedAsync("one");
        await using var admin = await ClosedNodes.ConnectAsync(node, _cluster.Identity("admin", "admin").File);
        await node.Session.Members.SetPolicyAsync("[role.guest]\nanchors = true\nview = true", Limit);
        await UntilPolicyAsync(node);
        await using var guest = await ClosedNodes.ConnectAsync(node, _cluster.Identity("guest", "guest").File);
        await PassOnAsync(guest.Session, node.Peer);
        using var passedOn = await node.Session.Anchors.LoadCapabilityAsync($"/{node.Peer}/passed-on", Limit);
        await new View.Client(passedOn!).Reverse(Limit);
        await admin.Session.Members.SetPolicyAsync("[role.guest]\nview = true", Limit);
        await UntilAsync(guest, static account => account.Grants.Count == 1);
        await guest.Session.FirstAsync(Query.All, Limit);
        await DeniedAsync(() => guest.Session.Anchors.ListAsync(cancellationToken: Limit));
        var ended = await ClosedNodes.EndAsync(async stop => await new View.Client(passedOn!).Reverse(stop));
        Assert.Equal((FailureReason.Denied, true), (ended.Reason, ended.Message.Contains("have changed", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task The_node_that_has_stored_a_policy_applies_it_to_the_next_login()
    {
        await using var one = await _cluster.StartClosedAsync("one");
        await using var two = await _cluster.StartClosedAsync("two", one);
        await UntilReadyAsync(two);
        foreach (var (node, service) in new[] { (one, "view"), (two, "channels"), (one, "relay"), (two, "crawls") })
        {
            await node.Session.Members.SetPolicyAsync($"[role.guest]\n{service} = true", Limit);
            await using var guest = await ClosedNodes.ConnectAsync(node, _cluster.Identity(service, "guest").File);
            Assert.Equal([service], guest.Session.Account.Grants);
        }
    }

    /// <summary>A running client uses a renewed certificate from its next connection on, which is due when the old one ends.</summary>
    [Fact]
    public async Task A_running_client_reads_its_renewed_certificate()
    {
        await using var node = await _cluster.StartClosedAsync("one");
        await node.Session.Members.SetPolicyAsync("[anyone]\nview = true", Limit);
        await UntilPolicyAsync(node);
        await using var client = await ClosedNodes.ConnectAsync(node, _cluster.Identity("some", "guest").File);
        Assert.Equal(["guest"], client.Session.Account.Roles);
        _cluster.Identity("some", "worker");
        await node.Session.Members.SetPolicyAsync("[anyone]\nanchors = true", Limit);
        await UntilAsync(client, static account => account.Roles.SequenceEqual(["worker"]));
    }

    /// <summary>Stores a client's access to the routing table in an anchor, where others find it.</summary>
    private static async Task PassOnAsync(WetwareSession session, PeerId node)
    {
        using var held = HeldSession.Make(wire => session.Write(wire, [ServiceNames.View, ServiceNames.Anchors]));
        using var walk = held.Wire.Anchor.Walk($"/{node}/passed-on", Limit);
        using var cell = walk.Pipeline.Anchor.Cell(Limit);
        var request = cell.Pipeline.Storer.StoreRequest();
        request.Params.InitValue().SetCap(held.Wire.View.Capability);
        using var answer = request.Send(Limit);
        Assert.True((await answer).Succeeded);
    }

    private string PolicyFile()
    {
        var file = Path.Combine(_cluster.Folder, "policy.toml");
        File.WriteAllText(file, Policy);
        return file;
    }

    [Fact]
    [Simulated(isOn: false)]
    public async Task A_policy_behind_a_link_is_read_again()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "links need a privilege");
        var (file, link) = (Path.Combine(_cluster.Folder, "target.toml"), Path.Combine(_cluster.Folder, "link.toml"));
        await File.WriteAllTextAsync(file, "[anyone]\nview = true\nchannels = true\n", Limit);
        File.CreateSymbolicLink(link, file);
        await using var node = await _cluster.StartClosedAsync("one", link);
        await using var client = await ClosedNodes.ConnectAsync(node, _cluster.Identity("client", "client").File);
        await File.WriteAllTextAsync(file, "[anyone]\nview = true\n", Limit);
        await UntilAsync(client, static account => account.Grants is ["view"]);
    }

    [Fact]
    public async Task Listed_nodes_form_a_cluster_whose_policy_shuts_a_listed_client_out()
    {
        var (file, peer) = _cluster.Identity("client");
        string[] listed = [_cluster.Identity("one").Peer.ToString(), _cluster.Identity("two").Peer.ToString(), peer.ToString()];
        Array.ForEach(Directory.GetFiles(_cluster.Folder, "*.cert", SearchOption.AllDirectories), File.Delete);
        var options = WetwareOptions.Default with { Allow = listed, DataFolder = Path.Combine(_cluster.Folder, "one") };
        await using var one = await WetwareNode.StartAsync(options, cancellationToken: Limit);
        options = options with { DataFolder = Path.Combine(_cluster.Folder, "two"), Join = [one.Addresses[0].ToString()] };
        await using var two = await WetwareNode.StartAsync(options, cancellationToken: Limit);
        await UntilReadyAsync(two);

        await using var client = await ClosedNodes.ConnectAsync(two, file);
        var closed = client.Closed;
        var refusal = await Assert.ThrowsAnyAsync<WetwareException>(() => one.Session.Members.Forced.SetPolicyAsync("[anyone]", Limit));
        Assert.Contains("would shut out member", refusal.Message, StringComparison.Ordinal);
        await one.Session.Members.SetPolicyAsync($"[peer.{one.Peer}]\nall = true\n[peer.{two.Peer}]\nall = true\n", Limit);
        await closed.WaitAsync(TimeSpan.FromSeconds(60), Limit);
        await Assert.ThrowsAnyAsync<WetwareException>(() => ClosedNodes.ConnectAsync(two, file));
    }

    [Fact]
    public async Task A_removed_node_that_still_runs_follows_the_policy()
    {
        await using var one = await _cluster.StartClosedAsync("one");
        await using var two = await _cluster.StartClosedAsync("two", one);
        await UntilReadyAsync(two);
        await one.Session.Members.RemoveAsync((await two.Session.StatusAsync(Limit))[0].Node, TimeSpan.FromSeconds(60), Limit);
        await one.Session.Members.SetPolicyAsync("[anyone]\nview = true\n", Limit);
        await UntilPolicyAsync(two);
    }

    private static Task UntilReadyAsync(WetwareNode node) =>
        Eventually.TrueAsync(async () => (await node.Session.StatusAsync(Limit))[0].IsReady);

    /// <summary>Waits until a client has logged in again with other rights.</summary>
    private static Task UntilAsync(WetwareClient client, Func<AccountInfo, bool> isSo) =>
        Eventually.TrueAsync(() => isSo(client.Session.Account));

    internal static Task UntilPolicyAsync(WetwareNode node) =>
        Eventually.TrueAsync(async () => (await node.Session.Members.GetPolicyAsync(Limit)).Source.Length > 0);

    private static async Task<string> DeniedAsync(Func<Task> action)
    {
        var failure = await Assert.ThrowsAnyAsync<WetwareException>(action);
        Assert.Equal(FailureReason.Denied, failure.Reason);
        return failure.Message;
    }
}
