using System.Text;
using Wetware.Client;
using Wetware.Host.Tests.Processes;
using Wetware.Testing;

namespace Wetware.Host.Tests.Stories;

/// <summary>The process tree over real nodes: all children of a program end with it, on every node.</summary>
[Long]
public sealed class ProcessTreeTests : IAsyncLifetime
{
    private const string Name = "tree";
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(60);
    private TestCluster _cluster = null!;

    private IReadOnlyList<WetwareNode> Nodes => _cluster.Nodes;

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync() => _cluster = await ClusterSteps.MeetAsync(3);

    public async ValueTask DisposeAsync() => await _cluster.DisposeAsync();

    [Theory]
    [InlineData("exit", ProcessEnding.Exited)]
    [InlineData("trap", ProcessEnding.Trapped)]
    [InlineData("stay", ProcessEnding.Killed)]
    public async Task Children_on_other_nodes_end_with_their_parent(string how, ProcessEnding ending)
    {
        using var input = new NeverStream();
        using var process = await GrowAsync(Nodes[0].Session, how, input, Nodes[1], Nodes[2]);
        await CheckCountsAsync(1, 1, 1);
        using var child = await LoadAsync(Nodes[1]);
        using var grandchild = await LoadAsync(Nodes[2]);
        if (ending == ProcessEnding.Killed)
        {
            await process.KillAsync(Limit);
        }

        input.End();
        Assert.Equal(ending, await EndAsync(process));
        Assert.Equal(ProcessEnding.Killed, await EndAsync(child.Process!));
        Assert.Equal(ProcessEnding.Killed, await EndAsync(grandchild.Process!));
        await CheckCountsAsync(0, 0, 0);
    }

    [Fact]
    public async Task Killing_a_child_on_another_node_kills_its_children_but_not_its_parent()
    {
        using var process = await GrowAsync(Nodes[0].Session, "stay", null, Nodes[1], Nodes[2]);
        using var child = await LoadAsync(Nodes[1]);
        using var grandchild = await LoadAsync(Nodes[2]);
        await child.Process!.KillAsync(Limit);
        Assert.Equal(ProcessEnding.Killed, await EndAsync(child.Process));
        Assert.Equal(ProcessEnding.Killed, await EndAsync(grandchild.Process!));
        await CheckCountsAsync(1, 0, 0);
    }

    [Fact]
    public async Task A_tree_that_comes_back_to_the_node_where_it_began_ends_there_too()
    {
        using var process = await GrowAsync(Nodes[0].Session, "stay", null, Nodes[1], Nodes[0]);
        await CheckCountsAsync(2, 1, 0);
        using var child = await LoadAsync(Nodes[1]);
        using var last = await LoadAsync(Nodes[0]);
        await process.KillAsync(Limit);
        Assert.Equal(ProcessEnding.Killed, await EndAsync(process));
        Assert.Equal(ProcessEnding.Killed, await EndAsync(child.Process!));
        Assert.Equal(ProcessEnding.Killed, await EndAsync(last.Process!));
        await CheckCountsAsync(0, 0, 0);
    }

    [Fact]
    public async Task Programs_of_a_client_end_with_its_connection_on_every_node()
    {
        await using var client = await WetwareClient.ConnectAsync([Nodes[0].Addresses[0].ToString()], WetwareClientOptions.Default, Limit);
        // The programs keep running after the client has disposed its handle.
        (await GrowAsync(client.Session, "stay", null, Nodes[1], Nodes[2])).Dispose();
        using var there = await client.Session.Anchors.LoadAsync($"/{Nodes[1].Peer}", Limit);
        using var direct = await there.Session!.Processes.StartAsync(
            Roms.Tree,
            new ProcessRequest("direct", "stay") { Session = there.Session, Grant = there.Session.Granted },
            Limit
        );
        await CheckCountsAsync(1, 2, 1);
        using var child = await LoadAsync(Nodes[1]);
        using var grandchild = await LoadAsync(Nodes[2]);
        Assert.True(await client.Session.Anchors.StoreAsync($"/{Nodes[1].Peer}/kept", direct, cancellationToken: Limit));
        using var kept = await Nodes[1].Session.Anchors.LoadAsync($"/{Nodes[1].Peer}/kept", Limit);

        await client.DisposeAsync();
        foreach (var value in new[] { child, grandchild, kept })
        {
            Assert.Equal(ProcessEnding.Killed, await EndAsync(value.Process!));
        }

        await CheckCountsAsync(0, 0, 0);
    }

    [Fact]
    public async Task Children_on_other_nodes_end_when_the_node_of_their_parent_is_lost()
    {
        using var process = await GrowAsync(Nodes[0].Session, "stay", null, Nodes[1], Nodes[2]);
        using var child = await LoadAsync(Nodes[1]);
        using var grandchild = await LoadAsync(Nodes[2]);
        await Nodes[0].DisposeAsync();
        Assert.Equal(ProcessEnding.Killed, await EndAsync(child.Process!));
        Assert.Equal(ProcessEnding.Killed, await EndAsync(grandchild.Process!));
    }

    /// <summary>Starts a program that starts itself on one node after another. Returns when all of them run.</summary>
    private async Task<RemoteProcess> GrowAsync(WetwareSession session, string how, Stream? input, params WetwareNode[] path)
    {
        using var subscription = await Nodes[0].Session.Topics.SubscribeAsync(Name, cancellationToken: Limit);
        using var output = new MemoryStream();
        var process = await session.Processes.StartAsync(
            Roms.Tree,
            new ProcessRequest([Name, how, .. path.Select(node => node.Peer.ToString())])
            {
                Session = session,
                Grant = session.Granted,
                Input = input,
                Error = output,
            },
            Limit
        );
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(Limit);
        limit.CancelAfter(s_patience);
        var up = new HashSet<string>();
        await foreach (var message in subscription.ReadAsync(limit.Token))
        {
            up.Add(Encoding.UTF8.GetString(message.Data.Span));
            if (up.Count == path.Length + 1)
            {
                break;
            }
        }

        return process;
    }

    private static Task<AnchorValue> LoadAsync(WetwareNode node) => node.Session.Anchors.LoadAsync($"/{node.Peer}/{Name}", Limit);

    private static async Task<ProcessEnding> EndAsync(RemoteProcess process) =>
        (await process.WaitAsync(Limit).WaitAsync(s_patience, Limit)).Ending;

    /// <summary>Polls until each node runs the given number of programs, because there is no signal for the end of the last one.</summary>
    private async Task CheckCountsAsync(params int[] expected)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(Limit);
        limit.CancelAfter(s_patience);
        int[] counts;
        do
        {
            counts = await Task.WhenAll(Nodes.Select(async node => (await node.Session.Processes.ListAsync(Limit)).Count));
        } while (!expected.SequenceEqual(counts) && !limit.IsCancellationRequested);

        Assert.Equal(expected, counts);
    }
}
