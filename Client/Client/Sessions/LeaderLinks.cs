using Wetware.Client.Net;
using Wetware.Core;

namespace Wetware.Client;

/// <summary>
/// The direct connections over which a client sends commands to leaders, in addition to its main connection. They close with the main
/// connection, so they never outlast a restore or recovery of the cluster. Safe for concurrent use.
/// </summary>
/// <param name="dial">
/// Connects to a node of the same cluster that grants access to the queues. Returns null if it cannot, and does not throw.
/// </param>
internal sealed class LeaderLinks(Func<PeerId, CancellationToken, Task<RemoteNode?>> dial) : IAsyncDisposable
{
    /// <summary>
    /// The number of sweeps without a command after which a link is closed: ten seconds. A failed link gets no commands, so it is closed
    /// after that time too, and its node can be dialed again.
    /// </summary>
    private const int IdleSweepsMax = 20;

    private readonly Lock _gate = new();
    private readonly Dictionary<PeerId, LeaderLink> _links = [];
    private readonly CancellationTokenSource _stop = new();
    private bool _isDisposed;

    /// <summary>
    /// Returns the link to a node, and dials the node if there is no link yet. Returns null if no more links can be opened.
    /// </summary>
    public LeaderLink? Open(PeerId leader)
    {
        lock (_gate)
        {
            if (!_links.TryGetValue(leader, out var link) && !_isDisposed && _links.Count < NodeDirections.NodesMax)
            {
                var stop = _stop.Token;
                _links.Add(leader, link = new LeaderLink(this, Task.Run(() => dial(leader, stop), CancellationToken.None)));
            }

            return link;
        }
    }

    /// <summary>Closes the links that have been idle for <c>IdleSweepsMax</c> calls of this method. Call it twice a second.</summary>
    public ValueTask SweepAsync()
    {
        List<LeaderLink>? idle = null;
        lock (_gate)
        {
            foreach (var (peer, link) in _links)
            {
                link.Sweep();
                if (link.IdleSweeps >= IdleSweepsMax && link.Dialing.IsCompleted)
                {
                    _links.Remove(peer);
                    (idle ??= []).Add(link);
                }
            }
        }

        return idle is null ? default : new(CloseAsync(idle));
    }

    public async ValueTask DisposeAsync()
    {
        List<LeaderLink> all;
        lock (_gate)
        {
            if (_isDisposed)
            {
                return;
            }

            _isDisposed = true;
            all = [.. _links.Values];
            _links.Clear();
        }

        await _stop.CancelAsync().ConfigureAwait(false);
        await CloseAsync(all).ConfigureAwait(false);
        _stop.Dispose();
    }

    private static async Task CloseAsync(List<LeaderLink> links)
    {
        links.ForEach(static link => link.Fail());
        foreach (var link in links)
        {
            // The session is not disposed, because calls may be reading it. The garbage collector frees it after the last of them.
            if (await link.Dialing.ConfigureAwait(false) is { } remote)
            {
                await remote.CloseAsync().ConfigureAwait(false);
            }
        }
    }
}
