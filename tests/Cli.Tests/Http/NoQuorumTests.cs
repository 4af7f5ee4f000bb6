using Microsoft.Extensions.DependencyInjection;
using Wetware.AspNetCore;
using Wetware.Cli.Tests.Programs;
using Wetware.Core;
using Wetware.Testing;

namespace Wetware.Cli.Tests.Http;

[Long]
public sealed class NoQuorumTests
{
    [Fact]
    public async Task A_page_and_a_watch_say_that_the_majority_is_lost()
    {
        using var folder = new Folder();
        using var survivor = new WwNode("a", folder.FullPath);
        using var other = new WwNode("b", folder.FullPath);
        // The proposal timeout is an hour, so the page must learn of the lost majority without waiting for that timeout.
        await survivor.StartAsync(null, "--http", "http://127.0.0.1:0", "--proposal-timeout", "1h");
        await other.StartAsync(survivor.Address);
        await Patience.Until(other.StatusAsync, static status => status?.Voters.Length == 2, "two voters");
        using var events = await ServedNode.SendAsync(survivor, "GET /v1/watch/keys");
        Assert.Contains(
            "/v1",
            await ServedNode.ExpectAsync(400, survivor, "POST /api/queue/retry?name=q", "Idempotency-Key: k"),
            StringComparison.Ordinal
        );
        other.Kill();
        await Patience.Until(survivor.StatusAsync, static status => status?.Leader == NodeId.None, "the loss of the leader");

        using var watch = new WwWatch("member", "ls", "--watch", "--join", survivor.Address);
        Assert.Contains("majority", await ServedNode.ExpectAsync(503, survivor, "GET /api/keys"), StringComparison.Ordinal);
        Assert.Contains(
            "no majority of group 1",
            await events.Content.ReadAsStringAsync(TestContext.Current.CancellationToken),
            StringComparison.Ordinal
        );
        await watch.SaysAsync("", "voter");
        Assert.Equal(0, await watch.InterruptAsync());
    }

    [Fact]
    public async Task A_request_for_a_lost_placement_group_names_it()
    {
        await using var cluster = await TestCluster.StartAsync(5);
        var groups = cluster.Session.Groups;
        await groups.GrowAsync(2, 3, Patience.Limit);
        await groups.MoveAsync(new(2), [.. cluster.Nodes.Skip(2).Select(static node => node.Groups[0].Node)], Patience.Limit);
        await cluster.Session.Queues.Placed(Client.QueuePlacement.In(new(2))).OpenAsync("far");
        await using var web = await ApiApp.StartAsync(
            services => services.AddSingleton(cluster.Nodes[0]),
            static app => app.MapWetware(new() { AllowAnonymous = true })
        );
        await web.ExpectAsync(200, """PUT /queues/parts {"partitions":3}""");

        await Task.WhenAll(cluster.Nodes.Skip(3).Select(cluster.KillAsync));

        string[] lines =
        [
            "GET /queues/parts",
            "GET /queues/far",
            "POST /queues/far/messages x",
            "POST /queues/far/receive",
            "DELETE /queues/far",
        ];
        var answers = await Task.WhenAll(lines.Select(line => web.ExpectAsync(503, line)));
        Assert.All(answers, static answer => Assert.Contains("group 2", answer.Text, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_503_names_only_the_conditions_that_bear_on_its_request()
    {
        await using var cluster = await TestCluster.StartAsync(5);
        var (session, node) = (cluster.Nodes[0].Session, cluster.Nodes[0]);
        NodeId[] far = [.. cluster.Nodes.Skip(2).Select(static one => one.Groups[0].Node)];
        await session.Groups.GrowAsync(3, 3, Patience.Limit);
        foreach (var group in (ulong[])[2, 3])
        {
            await session.Groups.MoveAsync(new(group), far, Patience.Limit);
            await session.Queues.Placed(Client.QueuePlacement.In(new(group))).OpenAsync($"q{group}");
        }

        // Its function _start traps.
        var trapping = Convert.FromHexString("0061736d0100000001040160000003020100070a01065f737461727400000a05010300000b");
        await session.Programs.StartAsync(new("crasher") { Node = $"{node.Peer}" }, trapping);
        await using var web = await ApiApp.StartAsync(
            services => services.AddSingleton(node),
            static app => app.MapWetware(new() { AllowAnonymous = true })
        );
        await Task.WhenAll(cluster.Nodes.Skip(3).Select(cluster.KillAsync));
        await UntilAsync("crasher", "group 2", "group 3");
        await Task.WhenAll(
            ExpectAsync("POST /queues/q2/messages x", "group 2", "group 3"),
            ExpectAsync("POST /queues/q3/receive", "group 3", "group 2"),
            ExpectAsync("GET /keys/k?placementGroup=3", "group 3", "group 2")
        );

        await Task.WhenAll(cluster.Nodes.Where(other => other != node).ToList().Select(cluster.KillAsync));
        await UntilAsync("crasher", "NoLeader");
        await Task.WhenAll(
            ExpectAsync("PUT /keys/k x", "leader", "group 2", "group 3"),
            ExpectAsync("GET /keys/k", "leader", "group 2", "group 3")
        );

        Task UntilAsync(params string[] parts) =>
            Patience.Until(
                () =>
                    Task.FromResult(
                        string.Join('\n', node.CheckHealth().Conditions.Select(static one => $"{one.Kind} {one.Subject} {one.Message}"))
                    ),
                text => parts.All(text.Contains),
                string.Join(", ", parts)
            );

        async Task ExpectAsync(string line, string cause, params string[] others)
        {
            var text = (await web.ExpectAsync(503, line)).Text;
            Assert.Contains(cause, text, StringComparison.Ordinal);
            Assert.All(others.Append("crasher"), other => Assert.DoesNotContain(other, text, StringComparison.Ordinal));
        }
    }
}
