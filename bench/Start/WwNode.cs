using System.Text.Json;
using Wetware.Client;
using Wetware.Protocol.Routing;

namespace Wetware.Bench.Start;

/// <summary>A node that runs as <c>ww start</c>. A client observes it from the moment when it is ready.</summary>
internal sealed class WwNode : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly HashSet<string> _present = [];
    private readonly TaskCompletionSource _full = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly int _expected;
    private Task _watching = Task.CompletedTask;

    /// <param name="program">The executable <c>ww</c>.</param>
    /// <param name="folder">The data folder.</param>
    /// <param name="join">The address of another node; null founds a cluster.</param>
    /// <param name="expected">How many nodes the cluster will have.</param>
    public WwNode(WwProgram program, string folder, string? join, int expected)
    {
        _expected = expected;
        Process = program.Start(Arguments(folder, join));
    }

    public Child Process { get; }

    public string Address { get; private set; } = "";

    /// <summary>How often the node has reported that a peer has left.</summary>
    public int Left { get; private set; }

    /// <summary>The command line of a node.</summary>
    public static string[] Arguments(string folder, string? join, string listen = "/ip4/127.0.0.1/tcp/0")
    {
        string[] arguments = ["start", "--json", "--log", "Warning", "--listen", listen, "--data-folder", folder];
        return join is null ? arguments : [.. arguments, "--join", join];
    }

    /// <summary>The address in the line that a node prints when it is ready.</summary>
    public static string AddressIn(string line)
    {
        using var said = JsonDocument.Parse(line);
        return said.RootElement.GetProperty("addresses")[0].GetString()!;
    }

    /// <summary>Waits until the node reports that it is ready.</summary>
    public async Task ReadyAsync(CancellationToken cancellationToken)
    {
        Address = AddressIn(await Process.LineAsync(cancellationToken));
        _watching = WatchAsync();
    }

    /// <summary>Waits until the node knows all others.</summary>
    public Task FullAsync(CancellationToken cancellationToken) => _full.Task.WaitAsync(cancellationToken);

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _watching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Process.Dispose();
        _stop.Dispose();
    }

    private async Task WatchAsync()
    {
        try
        {
            await using var client = await WetwareClient.ConnectAsync([Address], WetwareClientOptions.Default, _stop.Token);
            await foreach (var changes in client.Session.FollowAsync(Query.All, _stop.Token))
            {
                foreach (var (kind, record) in changes.Items)
                {
                    Take(kind, record.Peer.ToString());
                }
            }
        }
        catch (Exception failure)
        {
            _full.TrySetException(failure);
            throw;
        }
    }

    private void Take(ClusterChangeKind kind, string peer)
    {
        if (kind == ClusterChangeKind.Left)
        {
            _present.Remove(peer);
            Left++;
        }
        else if (_present.Add(peer) && _present.Count == _expected)
        {
            _full.TrySetResult();
        }
    }
}
