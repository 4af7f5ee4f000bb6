using Wetware.Client;
using Wetware.Client.Net;
using Wetware.Core;

namespace Wetware.Cli;

/// <summary>The connections of a client to further nodes, each opened at its first use. Safe for concurrent use.</summary>
/// <param name="client">Has the addresses and the identity. Borrowed.</param>
/// <param name="grants">The part of the client's rights that the sessions have; empty for all.</param>
internal sealed class DirectNodes(WetwareClient client, IReadOnlyList<string> grants) : IAsyncDisposable
{
    /// <summary>How long the client tries to reach a node. A firewall may drop its packets.</summary>
    private static readonly TimeSpan s_dialMax = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private readonly Dictionary<PeerId, Task<Connected?>> _nodes = [];
    private readonly CancellationTokenSource _stop = new();
    private bool _isOver;

    /// <summary>Returns a borrowed session with a node; null if its address is unknown, or if an attempt to reach it has failed.</summary>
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
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
        limit.CancelAfter(s_dialMax);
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
                if (remote is not null)
                {
                    await remote.DisposeAsync();
                }
            }
        }

        return null;
    }

    private sealed record Connected(RemoteNode Remote, HeldSession Session);
}
