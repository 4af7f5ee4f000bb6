using Wetware.Cli.Connections;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol;

namespace Wetware.Cli.Demo;

/// <summary>The demo's nodes: the first founds the cluster, the others join it.</summary>
internal sealed class DemoCluster(int count, string folder, bool isInsecure) : IDisposable
{
    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(50);
    private readonly List<NodeProcess> _nodes = [];

    public IReadOnlyList<NodeProcess> Nodes => _nodes;

    /// <summary>Connects to the first running node that answers.</summary>
    public Task<WetwareClient> ConnectAsync(TimeSpan timeout, CancellationToken cancellationToken) =>
        NewConnector(timeout).ConnectAsync(cancellationToken);

    /// <summary>Creates a connector for the running nodes.</summary>
    public Connector NewConnector(TimeSpan timeout) =>
        NewConnector([.. _nodes.Where(node => node.IsRunning).Select(node => node.Address)], timeout);

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        await Add(1, join: null).StartAsync(cancellationToken).ConfigureAwait(false);
        var others = Enumerable.Range(2, count - 1).Select(number => Add(number, _nodes[0].Address).StartAsync(cancellationToken));
        await Task.WhenAll(others).ConfigureAwait(false);
    }

    /// <summary>Waits until every node votes.</summary>
    public async Task FormAsync(TimeSpan timeout, CancellationToken cancellationToken) =>
        await UntilAsync(
                statuses => statuses.Count == count && statuses.All(status => status.Voters.Length == count),
                "three voters",
                timeout,
                cancellationToken
            )
            .ConfigureAwait(false);

    /// <summary>Waits until the running nodes agree on a running leader, and returns it.</summary>
    public async Task<NodeProcess> LeaderAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        NodeProcess? leader = null;
        await UntilAsync(
                statuses =>
                {
                    leader = statuses.FirstOrDefault(pair => pair.Value.IsLeader).Key;
                    return leader is not null && statuses.Values.All(status => status.Leader == statuses[leader].Node);
                },
                "a leader",
                timeout,
                cancellationToken
            )
            .ConfigureAwait(false);
        return leader!;
    }

    /// <summary>Waits until all nodes have applied the same entries and have the same digest.</summary>
    /// <returns>The digest.</returns>
    public async Task<ulong> AgreeAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        ulong digest = 0;
        await UntilAsync(
                statuses =>
                {
                    digest = statuses.Count > 0 ? statuses.Values.First().Digest : 0;
                    return statuses.Count == count
                        && statuses.Values.All(status => status.Digest == digest && status.Applied == statuses.Values.First().Applied);
                },
                "equal replicas",
                timeout,
                cancellationToken
            )
            .ConfigureAwait(false);
        return digest;
    }

    public void Dispose() => _nodes.ForEach(node => node.Dispose());

    private NodeProcess Add(int number, string? join)
    {
        _nodes.Add(new NodeProcess($"node {number}", Path.Combine(folder, $"node-{number}"), join, isInsecure));
        return _nodes[^1];
    }

    private Connector NewConnector(IReadOnlyList<string> addresses, TimeSpan timeout) =>
        new(addresses, discover: [], WetwareClientOptions.Default with { Insecure = isInsecure, Timeout = timeout });

    private async Task UntilAsync(Func<StatusTable, bool> holds, string what, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var retry = new Retry(s_interval) { Timeout = timeout };
        do
        {
            var statuses = new StatusTable();
            var asked = _nodes.Where(node => node.IsRunning).ToDictionary(node => node, node => AskAsync(node, timeout, cancellationToken));
            foreach (var (node, answer) in asked)
            {
                if (await answer.ConfigureAwait(false) is { } status)
                {
                    statuses[node] = status;
                }
            }

            if (holds(statuses))
            {
                return;
            }
        } while (await retry.TryAgainAsync(cancellationToken).ConfigureAwait(false));

        throw new DemoException($"gave up after {timeout.TotalSeconds:0} s of waiting for {what}");
    }

    private async Task<GroupStatus?> AskAsync(NodeProcess node, TimeSpan timeout, CancellationToken cancellationToken)
    {
        try
        {
            await using var client = await NewConnector([node.Address], timeout).ConnectAsync(cancellationToken).ConfigureAwait(false);
            return (await client.Session.StatusAsync(cancellationToken).ConfigureAwait(false))[0];
        }
        catch (WetwareException)
        {
            return null;
        }
    }

    private sealed class StatusTable : Dictionary<NodeProcess, GroupStatus>
    {
        public bool All(Func<GroupStatus, bool> holds) => Values.All(holds);
    }
}
