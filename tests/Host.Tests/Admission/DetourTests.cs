using System.IO.Pipelines;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Host.Tests.Processes;
using Wetware.Protocol.Queues;
using Wetware.Testing;

namespace Wetware.Host.Tests.Admission;

/// <summary>A client with few rights cannot gain more indirectly, and needs no more to fail over to another node.</summary>
[Long]
[Simulated]
public sealed class DetourTests : IAsyncDisposable
{
    private const string Policy = "[role.shop]\nqueues = [\"orders/*\"]\nprocesses = true";
    private readonly TestCluster _cluster = new();

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task Dead_letters_go_only_where_their_client_may_publish()
    {
        await using var node = await StartAsync();
        await using var client = await ConnectAsync(node, "shop");
        await Assert.ThrowsAnyAsync<WetwareException>(() => OpenAsync("ww/policy"));
        Assert.Equal(FailureReason.Denied, (await Assert.ThrowsAnyAsync<WetwareException>(() => OpenAsync("bills"))).Reason);
        await OpenAsync("orders/dead");

        Task OpenAsync(string target) =>
            client.Session.Queues.OpenAsync("orders/1", new QueueOptions { AttemptsMax = 1, DeadLetters = target }, Limit);
    }

    [Fact]
    public async Task Only_operators_see_the_programs_of_other_accounts()
    {
        await using var node = await StartAsync();
        await using var owner = await ConnectAsync(node, "owner");
        await using var other = await ConnectAsync(node, "other");
        await using var again = await ConnectAsync(node, "owner");
        using var process = await owner.Session.Processes.StartAsync(
            Roms.Worker,
            new ProcessRequest("echo") { Input = new Pipe().Reader.AsStream() },
            Limit
        );
        Assert.Empty(await other.Session.Processes.ListAsync(Limit));
        await Assert.ThrowsAnyAsync<WetwareException>(() => other.Session.Processes.KillAsync(process.Pid, Limit));
        Assert.Single(await again.Session.Processes.ListAsync(Limit));
        Assert.Single(await node.Session.Processes.ListAsync(Limit));
    }

    [Fact]
    public async Task A_long_list_of_grants_is_refused_before_it_is_decoded()
    {
        await using var node = await StartAsync();
        await using var client = await ConnectAsync(node, "shop");
        var refused = await Assert.ThrowsAnyAsync<WetwareException>(() =>
            client.OpenSessionAsync([.. Enumerable.Repeat("processes", 50_000)], Limit)
        );
        Assert.Contains("the list of grants has", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_client_with_a_certificate_does_not_use_the_node_of_a_stranger()
    {
        using var stranger = PeerKey.Create();
        var folder = Path.GetDirectoryName(_cluster.Identity("false", KeyKind.Ecdsa, stranger, MembershipCertificate.NodeRole).File)!;
        await using var node = await WetwareNode.StartAsync(
            WetwareOptions.Default with
            {
                DataFolder = folder,
                IsIsolated = true,
                Open = true,
            },
            cancellationToken: Limit
        );
        var refused = await Assert.ThrowsAnyAsync<WetwareException>(() => ConnectAsync(node, "shop"));
        Assert.Contains("not a node of this client's cluster", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_damaged_copy_of_the_policy_neither_stops_a_node_nor_opens_it()
    {
        await (await StartAsync()).DisposeAsync();
        await File.WriteAllTextAsync(Path.Combine(_cluster.Folder, "one", "policy"), "not toml [", Limit);
        await using var node = await _cluster.StartClosedAsync("one");
        await using var client = await ConnectAsync(node, "shop");
        Assert.Equal([ServiceNames.Queues, ServiceNames.Processes], client.Session.Granted);
    }

    [Fact]
    public async Task A_client_without_a_view_survives_a_node_that_ends_directly_after_the_login()
    {
        await using var one = await StartAsync();
        await using var two = await _cluster.StartClosedAsync("two", one);
        await ClosedNodes.UntilAsync(two, 2);
        await using var client = await ConnectAsync(two, "shop");
        await two.DisposeAsync();
        Assert.Empty(await client.KeepRunningAsync(() => client.Session.Processes.ListAsync(Limit), Limit));
        Assert.Equal(one.Peer, client.Session.Peer);
    }

    private async Task<WetwareNode> StartAsync()
    {
        var node = await _cluster.StartClosedAsync("one");
        await node.Session.Members.SetPolicyAsync(Policy, Limit);
        await PolicyTests.UntilPolicyAsync(node);
        return node;
    }

    private Task<WetwareClient> ConnectAsync(WetwareNode node, string name) =>
        ClosedNodes.ConnectAsync(node, _cluster.Identity(name, "shop").File);
}
