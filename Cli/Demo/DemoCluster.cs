using Wetware.Cli.Connections;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Files;
using Wetware.Core.Threading;
using Wetware.Protocol;

namespace Wetware.Cli.Demo;

/// <summary>The demo's nodes: the first founds the cluster, the others join it.</summary>
internal sealed class DemoCluster(int count, string folder, bool isInsecure) : IDisposable
{
    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(30);
    private readonly List<NodeProcess> _nodes = [];

    /// <summary>
    /// The file of the user's automatic secret; null without encryption. It is named explicitly, because without a writable home each node
    /// would make its own, and because the user's WW_SECRET belongs to another cluster.
    /// </summary>
    private readonly string? _secretFile = isInsecure ? null : SecretFiles.FindOrCreateOwn(folder).Source;

    public IReadOnlyList<NodeProcess> Nodes => _nodes;

    /// <summary>Connects to the first running node that answers.</summary>
    public Task<WetwareClient> ConnectAsync(CancellationToken cancellationToken) => NewConnector().ConnectAsync(cancellationToken);

    /// <summary>Creates a connector for the running nodes.</summary>
    public Connector NewConnector() => NewConnector([.. _nodes.Where(node => node.IsRunning).Select(node => node.Address)]);

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        await Add(1, join: null).StartAsync(cancellationToken).ConfigureAwait(false);
        var others = Enumerable.Range(2, count - 1).Select(number => Add(number, _nodes[0].Address).StartAsync(cancellationToken));
        await Task.WhenAll(others).ConfigureAwait(false);
    }

    /// <summary>Waits until every node is a Raft voter.</summary>
    public Task FormAsync(CancellationToken cancellationToken) =>
        UntilAsync(all => all.Length == count && all.All(status => status.Voters.Length == count), "three voters", cancellationToken);

    /// <summary>Waits until the running nodes agree on a running leader, and returns it.</summary>
    public async Task<NodeProcess> LeaderAsync(CancellationToken cancellationToken)
    {
        var statuses = await UntilAsync(HaveLeader, "a leader", cancellationToken).ConfigureAwait(false);
        return statuses.First(pair => pair.Value.IsLeader).Key;

        static bool HaveLeader(GroupStatus[] all) => all.Any(leader => leader.IsLeader && all.All(status => status.Leader == leader.Node));
    }

    /// <summary>Waits until all nodes have applied the same entries and have the same digest (a hash of the replicated state).</summary>
    /// <returns>The digest.</returns>
    public async Task<ulong> AgreeAsync(CancellationToken cancellationToken)
    {
        var statuses = await UntilAsync(AreEqual, "equal replicas", cancellationToken).ConfigureAwait(false);
        return statuses.Values.First().Digest;

        bool AreEqual(GroupStatus[] all) => all.Length == count && all.DistinctBy(status => (status.Applied, status.Digest)).Count() == 1;
    }

    public void Dispose() => _nodes.ForEach(node => node.Dispose());

    private NodeProcess Add(int number, string? join)
    {
        _nodes.Add(new NodeProcess($"node {number}", Path.Combine(folder, $"node-{number}"), join, _secretFile));
        return _nodes[^1];
    }

    private Connector NewConnector(IReadOnlyList<string> addresses) =>
        new(
            addresses,
            discover: [],
            WetwareClientOptions.Default with
            {
                Insecure = isInsecure,
                SecretFile = _secretFile,
                IsIsolated = true,
                Timeout = s_timeout,
            }
        );

    private async Task<Dictionary<NodeProcess, GroupStatus>> UntilAsync(
        Func<GroupStatus[], bool> holds,
        string what,
        CancellationToken cancellationToken
    )
    {
        var retry = new Retry(s_interval) { Timeout = s_timeout };
        do
        {
            var statuses = new Dictionary<NodeProcess, GroupStatus>();
            var asked = _nodes.Where(node => node.IsRunning).ToDictionary(node => node, node => AskAsync(node, cancellationToken));
            foreach (var (node, answer) in asked)
            {
                if (await answer.ConfigureAwait(false) is { } status)
                {
                    statuses[node] = status;
                }
            }

            if (holds([.. statuses.Values]))
            {
                return statuses;
            }
        } while (await retry.TryAgainAsync(cancellationToken).ConfigureAwait(false));

        throw new CommandException($"gave up after {s_timeout.TotalSeconds:0} s of waiting for {what}");
    }

    private async Task<GroupStatus?> AskAsync(NodeProcess node, CancellationToken cancellationToken)
    {
        try
        {
            await using var client = await NewConnector([node.Address]).ConnectAsync(cancellationToken).ConfigureAwait(false);
            return (await client.Session.StatusAsync(cancellationToken).ConfigureAwait(false))[0];
        }
        catch (WetwareException)
        {
            return null;
        }
    }
}
