using System.Diagnostics;
using Wetware.Cli.Tests.Crashes;
using Wetware.Cli.Tests.Programs;
using Wetware.Client;
using Wetware.Core;

namespace Wetware.Cli.Tests.BadInput;

/// <summary>The memory of a real node.</summary>
[Long]
public sealed class MemoryTests
{
    /// <summary>A heap of 256 MiB.</summary>
    private static readonly Dictionary<string, string> s_small = new(StringComparer.Ordinal) { ["DOTNET_GCHeapHardLimit"] = "10000000" };

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_idle_node_returns_the_memory_of_removed_messages()
    {
        using var folder = new Folder();
        using var node = new WwNode("a", folder.FullPath);
        await node.StartAsync();
        await using var client = await WetwareClient.ConnectAsync([node.Address], WetwareClientOptions.Default, Limit);
        var (queue, payload) = (await client.Session.Queues.OpenAsync("jobs", default, Limit), new byte[250_000]);
        var empty = await ResidentAsync(node);
        for (var i = 0; i < 700; i++)
        {
            await queue.PublishAsync(payload, default, Limit);
        }

        // Payloads stay in the log, and take no memory. Messages with a time to live and a group do.
        var options = new PublishOptions { TimeToLive = TimeSpan.FromDays(1), Group = "one" };
        for (var i = 0; i < 1_000 && await ResidentAsync(node) < empty + 160; i++)
        {
            await Enumerable
                .Range(0, 4_000)
                .Aggregate(client.Session.Queues.Transaction(), (all, _) => all.Publish(queue, default, options))
                .CommitAsync(Limit);
        }

        // A new member reads all payloads when it checks the snapshot.
        using var late = new WwNode("b", folder.FullPath, node.Address);
        await late.StartAsync();
        await Patience.Until(late.StatusAsync, static status => status is { IsReady: true }, "a second member");
        Assert.InRange(await ResidentAsync(node), empty + 120, long.MaxValue);
        await client.Session.Queues.DeleteAsync("jobs", Limit);
        foreach (var one in new[] { node, late })
        {
            await Patience.Until(() => ResidentAsync(one), megabytes => megabytes < empty + 80, $"about {empty} MB in {one.Name}");
        }

        static Task<long> ResidentAsync(WwNode one)
        {
            using var process = Process.GetProcessById(one.ProcessId);
            return Task.FromResult(process.WorkingSet64 >> 20);
        }
    }

    [Fact]
    public async Task A_client_whose_calls_fail_keeps_its_connection_while_they_wait()
    {
        using var folder = new Folder();
        using var node = new WwNode("a", folder.FullPath);
        await node.StartAsync();
        await using var client = await WetwareClient.ConnectAsync([node.Address], WetwareClientOptions.Default, Limit);
        var (closed, few) = (client.Closed, await client.OpenSessionAsync(["queues=one"], Limit));
        var calls = Enumerable
            .Range(0, 16_000)
            .Select(_ => Assert.ThrowsAnyAsync<WetwareException>(() => few.Keys.GetAsync("other", Limit)));
        Assert.All(await Task.WhenAll(calls), static failure => Assert.Equal(FailureReason.Denied, failure.Reason));
        Assert.False(closed.IsCompleted);
    }

    [Fact]
    public async Task The_member_with_the_least_memory_stops_the_clients_of_the_others()
    {
        using var folder = new Folder();
        using var large = new WwNode("large", folder.FullPath);
        await large.StartAsync();
        using var small = new WwNode("small", folder.FullPath, large.Address) { Environment = s_small };
        await small.StartAsync();
        await Patience.Until(small.StatusAsync, static status => status is { IsReady: true }, "a member");
        await using var client = await WetwareClient.ConnectAsync([large.Address], WetwareClientOptions.Default, Limit);
        var refused = await FillAsync(client.Session.Queues);
        Assert.Contains("another member has no more memory", refused.Message, StringComparison.Ordinal);
        Assert.Equal(0, await small.StopAsync());
    }

    [Fact]
    public async Task Small_nodes_outlive_many_clients_with_large_messages()
    {
        using var trio = await Trio.StartAsync(s_small);
        var payload = new byte[4_000_000];
        await Task.WhenAll(
            Enumerable
                .Range(0, 10)
                .Select(async _ =>
                {
                    await using var client = await WetwareClient.ConnectAsync([trio.Nodes[0].Address], WetwareClientOptions.Default, Limit);
                    var queue = await client.Session.Queues.OpenAsync("large", default, Limit);
                    for (var i = 0; i < 3; i++)
                    {
                        // A node may close the connection, but must live.
                        await Task.WhenAny(queue.PublishAsync(payload, default, Limit).AsTask());
                    }
                })
        );
        Assert.All(trio.Nodes, static node => Assert.True(node.IsRunning, node.Log.ToString()));
    }

    [Fact]
    public async Task It_refuses_data_in_time_and_makes_large_answers_in_turns()
    {
        using var folder = new Folder();
        using var node = new WwNode("a", folder.FullPath) { Environment = s_small };
        await node.StartAsync();
        await using var client = await WetwareClient.ConnectAsync([node.Address], WetwareClientOptions.Default, Limit);
        var (keys, value) = (client.Session.Keys, new byte[500]);
        for (var i = 0; i < 20; i++)
        {
            await Batch(i).Aggregate(client.Session.Queues.Transaction(), (all, key) => all.Put(key, value)).CommitAsync(Limit);
        }

        var refused = await FillAsync(client.Session.Queues);
        Assert.Equal(FailureReason.Exhausted, refused.Reason);
        Assert.Contains("a quarter of its memory", (await node.StatusAsync())!.Note, StringComparison.Ordinal);

        await using (var greedy = await WetwareClient.ConnectAsync([node.Address], WetwareClientOptions.Default, Limit))
        {
            // The node may answer them or close the connection, but must live.
            var lists = Enumerable.Range(0, 500).Select(_ => greedy.Session.Keys.ListAsync("", Limit).AnyAsync(Limit).AsTask()).ToArray();
            await Patience.For(Task.WhenAny(Task.WhenAll(lists[..20]), greedy.Closed), "some answers");
        }

        await client.Session.Queues.DeleteAsync("fill", Limit);
        await keys.PutAsync("small", new byte[1], cancellationToken: Limit);
        Assert.Equal(0, await node.StopAsync());
    }

    /// <summary>Long keys, which take 250 KB together with small values.</summary>
    private static IEnumerable<string> Batch(int number) => Enumerable.Range(0, 150).Select(i => $"{number}/{i}".PadRight(1000));

    /// <summary>
    /// Publishes until the node refuses. The messages have a time to live and a group, so the node must keep them in memory.
    /// </summary>
    private static async Task<WetwareException> FillAsync(QueueClient queues)
    {
        var (queue, options) = (
            await queues.OpenAsync("fill", default, Limit),
            new PublishOptions { TimeToLive = TimeSpan.FromDays(1), Group = "one" }
        );
        return await Assert.ThrowsAnyAsync<WetwareException>(async () =>
        {
            for (var i = 0; i < 1_000; i++)
            {
                await Enumerable
                    .Range(0, 4_000)
                    .Aggregate(queues.Transaction(), (all, _) => all.Publish(queue, default, options))
                    .CommitAsync(Limit);
            }
        });
    }
}
