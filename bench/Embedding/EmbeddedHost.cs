using Wetware.Bench.Start;
using Wetware.Host;
using Wetware.Protocol.Machines;

namespace Wetware.Bench.Embedding;

/// <summary>A node in this process with default options: first alone, then as the leader of three processes, then as a follower.</summary>
internal sealed class EmbeddedHost : IAsyncDisposable
{
    private const int Nodes = 3;
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(20);
    private readonly TemporaryFolder _folder;
    private readonly List<Child> _others = [];

    private EmbeddedHost(TemporaryFolder folder, WetwareNode node) => (_folder, Node) = (folder, node);

    public WetwareNode Node { get; }

    public static async Task<EmbeddedHost> StartAsync(CancellationToken stop, params MachineRegistration[] machines)
    {
        var folder = new TemporaryFolder();
        var options = WetwareOptions.Default with
        {
            DataFolder = folder.Take(),
            Listen = ["/ip4/127.0.0.1/tcp/0"],
            FoundAfter = TimeSpan.Zero,
            Machines = machines,
        };
        return new(folder, await WetwareNode.StartAsync(options, cancellationToken: stop));
    }

    /// <summary>Adds two processes of <c>ww start</c>, and waits until they vote.</summary>
    public async Task GrowAsync(CancellationToken stop)
    {
        // An allocation check turns tiered compilation off for this process. The others are not measured, and start sooner with it.
        var environment = new Dictionary<string, string> { ["DOTNET_TieredCompilation"] = "1" };
        while (_others.Count < Nodes - 1)
        {
            _others.Add(new(WwProgram.Built, WwNode.Arguments(_folder.Take(), Node.Addresses[0].ToString()), environment));
        }

        await UntilAsync(() => Task.FromResult(Node.Groups[0].Voters.Length == Nodes), stop);
    }

    /// <summary>Passes the leadership to another process.</summary>
    public Task FollowAsync(CancellationToken stop) =>
        UntilAsync(
            async () =>
            {
                await Node.Consensus.TransferLeadershipAsync();
                return Node.Groups[0] is { IsLeader: false, IsReady: true };
            },
            stop
        );

    public async ValueTask DisposeAsync()
    {
        await Node.DisposeAsync();
        _others.ForEach(static other => other.Dispose());
        _folder.Dispose();
    }

    private static async Task UntilAsync(Func<Task<bool>> holds, CancellationToken stop)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(s_patience);
        while (!await holds())
        {
            await Task.Delay(s_pause, limit.Token);
        }
    }
}
