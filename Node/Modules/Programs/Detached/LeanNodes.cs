using System.Collections.Concurrent;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Membership;
using Wetware.Membership.Routing;

namespace Wetware.Host.Services.Detached;

/// <summary>
/// Finds out which nodes are "lean", meaning that they run without the programs module. Gossip does not carry this information, so each
/// node is asked once after each of its starts. Safe for concurrent use.
/// </summary>
internal sealed class LeanNodes(IHosts hosts, TimeProvider time)
{
    /// <summary>
    /// For each node and each start of its process: whether it runs without the module. Also false while its answer is outstanding.
    /// </summary>
    private readonly ConcurrentDictionary<(PeerId Peer, ServerId Server), bool> _isLean = new();

    public HashSet<PeerId> Among(RoutingSnapshot nodes)
    {
        var lean = new HashSet<PeerId>();
        foreach (var (run, isLean) in _isLean)
        {
            if (!nodes.TryGet(run.Peer, out var record) || record.Server != run.Server)
            {
                _isLean.TryRemove(run, out _);
            }
            else if (isLean)
            {
                lean.Add(run.Peer);
            }
        }

        return lean;
    }

    /// <summary>Asks the given nodes in the background, except those that were asked before.</summary>
    public void Ask(IEnumerable<PeerId> peers, RoutingSnapshot nodes, CancellationToken stop)
    {
        foreach (var peer in peers)
        {
            if (peer != hosts.Self && nodes.TryGet(peer, out var record) && _isLean.TryAdd((peer, record.Server), false))
            {
                _ = AskAsync((peer, record.Server), stop);
            }
        }
    }

    private async Task AskAsync((PeerId Peer, ServerId Server) run, CancellationToken stop)
    {
        try
        {
            using var limit = stop.WithTimeout(Limits.Upkeep, time);
            var remote = await hosts.ConnectAsync(run.Peer).ConfigureAwait(false);
            _isLean[run] = !await new WetwareSession(new FixedSession(remote.Session))
                .Processes.IsServedAsync(limit.Token)
                .ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is WetwareException or OperationCanceledException or ObjectDisposedException)
        {
            await Task.Delay(Limits.Upkeep, time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            _isLean.TryRemove(run, out _);
        }
    }
}
