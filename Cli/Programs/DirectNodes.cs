using Wetware.Client;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Threading;

namespace Wetware.Cli.Programs;

/// <summary>The connections of a client to further nodes, each opened at its first use. Safe for concurrent use.</summary>
/// <param name="client">Supplies the addresses of the nodes, and the key to log in with. The caller still owns it.</param>
/// <param name="grants">The rights to which the sessions on these connections are restricted; empty for all rights of the client.</param>
/// <param name="warn">Called with the reason when no direct connection to a node can be opened.</param>
internal sealed class DirectNodes(WetwareClient client, IReadOnlyList<string> grants, Action<string> warn) : IAsyncDisposable
{
    /// <summary>How long the client tries to reach a node. A firewall may drop its packets.</summary>
    private static readonly TimeSpan s_dialMax = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private readonly Dictionary<PeerId, Task<Connected?>> _nodes = [];
    private readonly CancellationTokenSource _stop = new();
    private bool _isOver;
    private int _unknown;

    /// <summary>
    /// Returns the session with a node, which the caller must not dispose; null if the node's address is unknown, or if an attempt to reach
    /// the node has failed.
    /// </summary>
    public async Task<HeldSession?> FindAsync(PeerId peer, CancellationToken cancellationToken)
    {
        Task<Connected?>? known;
        lock (_lock)
        {
            known = _nodes.GetValueOrDefault(peer);
            var isDue = known is null or { IsCompletedSuccessfully: true, Result.Remote.Closed.IsCompleted: true };
            if (isDue && !_isOver && client.Learned.Any(node => node.Peer == peer))
            {
                known = _nodes[peer] = Task.Run(() => ConnectAsync(peer), CancellationToken.None);
            }
        }

        // Warn only once, because a program can make up any number of peer ids.
        if (known is null && Interlocked.Exchange(ref _unknown, 1) == 0)
        {
            Warn(peer, "its address is not known");
        }

        return known is null ? null : (await known.WaitAsync(cancellationToken))?.Session;
    }

    public async ValueTask DisposeAsync()
    {
        Task<Connected?>[] attempts;
        lock (_lock)
        {
            _isOver = true;
            attempts = [.. _nodes.Values];
        }

        await _stop.CancelAsync();
        foreach (var node in (await Task.WhenAll(attempts)).OfType<Connected>())
        {
            await node.Remote.CloseAsync();
        }

        _stop.Dispose();
    }

    private async Task<Connected?> ConnectAsync(PeerId peer)
    {
        using var limit = _stop.Token.WithTimeout(s_dialMax);
        var reason = "its address is not known";
        foreach (var (address, _) in client.Learned.Where(node => node.Peer == peer))
        {
            RemoteNode? remote = null;
            try
            {
                remote = await client.Dialer.DialAsync(address, peer, limit.Token);
                var session =
                    grants.Count == 0
                        ? remote.Session
                        : await remote.NewSessionAsync(SessionRequest.Own with { Grants = grants }, limit.Token);
                return new Connected(remote, session);
            }
            catch (Exception failure) when (failure is WetwareException or OperationCanceledException)
            {
                reason = failure is WetwareException ? failure.Message : $"no answer within {s_dialMax.TotalSeconds} s";
                if (remote is not null)
                {
                    await remote.DisposeAsync();
                }
            }
        }

        if (!_stop.IsCancellationRequested)
        {
            Warn(peer, reason);
        }

        return null;
    }

    private void Warn(PeerId peer, string reason) =>
        warn($"no connection to {peer}: {reason}; programs that are started there also end with the node of --join");

    private sealed record Connected(RemoteNode Remote, HeldSession Session);
}
