using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Core.Multiformats;
using Wetware.Core.Threading;
using Wetware.Rpc;

namespace Wetware.Host.Platform.Net;

/// <summary>
/// The outgoing connections of this node, one per peer. A lost connection is restored on demand. After a failed attempt, the next one waits
/// for a growing pause. Safe for concurrent use.
/// </summary>
internal sealed class PeerPool : IAsyncDisposable
{
    /// <summary>The number of relays that are tried before a peer counts as unreachable.</summary>
    private const int RelaysMax = 3;

    private static readonly TimeSpan s_pauseMin = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan s_pauseMax = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan s_directPauseMax = TimeSpan.FromSeconds(30);
    private readonly ConcurrentDictionary<PeerId, Slot> _slots = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly Dialer _dialer;
    private readonly ILogger _logger;

    public PeerPool(Dialer dialer, TimeProvider time, ILogger logger)
    {
        _dialer = dialer with { FindRelay = peer => Find(peer), OpenReserved = Reservations.OpenAsync };
        _logger = logger;
        Time = time;
    }

    /// <summary>The network of the node.</summary>
    public NodeNetwork Network { get; init; } = new();

    /// <summary>The clock of the node.</summary>
    public TimeProvider Time { get; }

    /// <inheritdoc cref="Dialer.Gate"/>
    public LevelGate Gate => _dialer.Gate;

    /// <summary>The peers that this node reaches over connections that they have opened.</summary>
    public Reservations Reservations { get; } = new();

    /// <summary>
    /// Raised with the address at which a node with an unexpected peer id has answered. That node may have lost its disk, and not know its
    /// cluster.
    /// </summary>
    public event Action<Multiaddr>? WhenOther;

    /// <summary>Returns the open connection to a peer; null if there is none.</summary>
    public RemoteNode? Find(in PeerId peer) => _slots.TryGetValue(peer, out var slot) ? slot.Living : null;

    /// <summary>For how long the connection to a peer has been open; null if there is none.</summary>
    public TimeSpan? ConnectedFor(in PeerId peer) =>
        _slots.TryGetValue(peer, out var slot) && slot.Living is not null ? Time.GetElapsedTime(slot.OpenedAt) : null;

    /// <summary>Ends the pause after a failed attempt, because the peer has just shown that it runs.</summary>
    /// <remarks>
    /// Say a dial of node 3 fails, and node 3 starts and logs in a moment later. During the pause, each call for node 3 would get that old
    /// failure, and add a backoff of its own.
    /// </remarks>
    public void EndPause(in PeerId peer)
    {
        if (_slots.TryGetValue(peer, out var slot))
        {
            slot.EndPause();
        }
    }

    /// <summary>Returns the open connection to a peer, or opens one.</summary>
    /// <exception cref="WetwareException">The peer cannot be reached, or the pause after the last attempt has not ended.</exception>
    public Task<RemoteNode> GetAsync(PeerId peer, IReadOnlyList<Multiaddr> addresses) =>
        _slots.GetOrAdd(peer, _ => new Slot(this)).GetAsync(peer, addresses);

    /// <summary>
    /// Connects to an address. If the address has a peer id, this returns the pool's connection to that peer. Otherwise, it opens a
    /// connection outside the pool, which the caller must dispose.
    /// </summary>
    /// <exception cref="WetwareException">It could not be reached.</exception>
    public Task<RemoteNode> MeetAsync(Multiaddr address) =>
        address.Peer is { IsNone: false } peer ? GetAsync(peer, [address]) : DialAsync(address, PeerId.None);

    /// <summary>Makes a call to the node at an address. If the address has no peer id, the connection is closed afterwards.</summary>
    /// <exception cref="WetwareException">It could not be reached.</exception>
    public async Task<T> AskAsync<T>(Multiaddr address, Func<RemoteNode, Task<T>> ask, CancellationToken limit)
    {
        var remote = await MeetAsync(address).WaitAsync(limit).ConfigureAwait(false);
        try
        {
            return await ask(remote).ConfigureAwait(false);
        }
        finally
        {
            if (address.Peer.IsNone)
            {
                await remote.DisposeAsync().ConfigureAwait(false);
            }
        }
    }

    /// <summary>Checks whether a peer can be reached at these addresses, even if it is already connected through another address.</summary>
    /// <exception cref="WetwareException">The peer cannot be reached there.</exception>
    public async Task TryAsync(PeerId peer, IReadOnlyList<Multiaddr> addresses)
    {
        if (Find(peer) is not { } living || !addresses.Contains(living.Address))
        {
            var remote = await DialAsync(peer, addresses.Where(IsDialled)).ConfigureAwait(false);
            await remote.DisposeAsync().ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Opens a connection outside the pool, which the caller must dispose. The attempt has no timeout except <c>limit</c>.
    /// </summary>
    /// <exception cref="WetwareException">The peer cannot be reached.</exception>
    public Task<RemoteNode> OpenAsync(PeerId peer, Multiaddr address, CancellationToken limit) =>
        (_dialer with { Timeout = Timeout.InfiniteTimeSpan }).DialAsync(address, peer, limit);

    /// <summary>Closes the connections to peers that the admission check no longer accepts.</summary>
    public void CloseRefused(IAdmission admission)
    {
        foreach (var (peer, slot) in _slots)
        {
            if (slot.Living is { } living && admission.Refuse(peer, default, asNode: false) is not null)
            {
                _ = living.CloseAsync().AsTask();
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        foreach (var slot in _slots.Values)
        {
            await slot.CloseAsync().ConfigureAwait(false);
        }

        _stop.Dispose();
    }

    /// <summary>Dials a peer. A call that asks for a connection while the node is stopping fails as unavailable.</summary>
    private async Task<RemoteNode> DialAsync(Multiaddr address, PeerId peer)
    {
        try
        {
            return await _dialer.DialAsync(address, peer, _stop.Token).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is OperationCanceledException or ObjectDisposedException && _stop.IsCancellationRequested)
        {
            throw new WetwareException(FailureReason.Unavailable, "this node is stopping", failure);
        }
    }

    private async Task<RemoteNode> DialAsync(PeerId peer, IEnumerable<Multiaddr> addresses)
    {
        WetwareException? last = null;
        foreach (var address in addresses)
        {
            try
            {
                var remote = await DialAsync(address, peer).ConfigureAwait(false);
                Log.Connected(_logger, peer.ToString(), address.ToString());
                _ = TellFaultAsync(remote);
                return remote;
            }
            catch (WetwareException failure)
            {
                last = failure;
                if (failure is OtherPeerException { Peer: var other } && !address.TrySplitCircuit(out _))
                {
                    WhenOther?.Invoke(Endpoints.ToPeer(Endpoints.WithoutPeer(address), other));
                }
            }
        }

        throw last ?? new WetwareException($"peer {peer} has no address that can be dialed");
    }

    public static bool IsDialled(Multiaddr address) => address.TrySplitCircuit(out _) || Endpoints.ToEndPoint(address) is not null;

    /// <summary>Returns relay addresses for a peer, which lead through the nodes that this node is connected to.</summary>
    public IEnumerable<Multiaddr> Relayed(PeerId peer) =>
        _slots
            .Where(slot => slot.Key != peer && slot.Value.Living is { IsRelayed: false })
            .Take(RelaysMax)
            .Select(slot => Multiaddr.Parse($"/p2p/{slot.Key}/p2p-circuit/p2p/{peer}"));

    private async Task TellFaultAsync(RemoteNode remote)
    {
        var reason = await remote.Closed.ConfigureAwait(false);
        if (reason.Kind is CloseKind.Fault)
        {
            Log.ConnectionFault(_logger, remote.Address.ToString(), reason.ToString());
        }
    }

    /// <summary>The connection to one peer. Invariant: at most one attempt is in progress.</summary>
    private sealed class Slot(PeerPool pool)
    {
        private readonly Lock _gate = new();
        private Task<RemoteNode>? _current;
        private TimeSpan _pause = s_pauseMin;
        private long _failedAt;

        // Whether the peer has shown that it runs since the last attempt began.
        private bool _isBack;

        public long OpenedAt { get; private set; }

        public RemoteNode? Living =>
            _current is { IsCompletedSuccessfully: true } task && !task.Result.Closed.IsCompleted ? task.Result : null;

        public Task<RemoteNode> GetAsync(PeerId peer, IReadOnlyList<Multiaddr> addresses)
        {
            lock (_gate)
            {
                if (_current is { IsCompleted: false } || Living is not null)
                {
                    return _current!;
                }

                if (_current is { IsFaulted: true } && !_isBack && pool.Time.GetElapsedTime(_failedAt) < _pause)
                {
                    return _current;
                }

                _isBack = false;
                var old = _current;
                Invariant.Check(old is null or { IsCompleted: true });
                return _current = RenewAsync(old, peer, addresses);
            }
        }

        public void EndPause()
        {
            lock (_gate)
            {
                _isBack = true;
            }
        }

        public async Task CloseAsync()
        {
            Task<RemoteNode>? current;
            lock (_gate)
            {
                current = _current;
            }

            await DropAsync(current).ConfigureAwait(false);
        }

        /// <summary>
        /// Closes a connection. Its capabilities are not disposed, because other threads may be starting calls on them. Those calls then
        /// fail as disconnected, and the garbage collector frees the capabilities.
        /// </summary>
        private static async Task DropAsync(Task<RemoteNode>? old)
        {
            if (old is not null)
            {
                await ((Task)old).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                if (old.IsCompletedSuccessfully)
                {
                    await old.Result.CloseAsync().ConfigureAwait(false);
                }
            }
        }

        private async Task<RemoteNode> RenewAsync(Task<RemoteNode>? old, PeerId peer, IReadOnlyList<Multiaddr> addresses)
        {
            // Runs on another thread and outside the lock.
            await Task.Yield();
            await DropAsync(old).ConfigureAwait(false);
            try
            {
                var wasDirect = old is { IsCompletedSuccessfully: true } && !(await old.ConfigureAwait(false)).IsRelayed;
                var remote = await ConnectAsync(peer, addresses.Where(IsDialled), wasDirect).ConfigureAwait(false);
                _pause = s_pauseMin;
                OpenedAt = pool.Time.GetTimestamp();
                if (remote.IsRelayed && addresses.All(static address => !address.TrySplitCircuit(out _)))
                {
                    _ = ReplaceRelayedAsync(remote, addresses);
                }

                return remote;
            }
            catch (WetwareException failure)
            {
                Log.DialFailed(pool._logger, peer.ToString(), failure.Message);
                _failedAt = pool.Time.GetTimestamp();
                _pause = _pause * 2 < s_pauseMax ? _pause * 2 : s_pauseMax;
                throw;
            }
        }

        /// <summary>
        /// Dials directly, and then through relays. Relays are skipped for this attempt if the last connection was direct and the peer now
        /// refuses connections: its process has most likely ended, and relaying would load the other nodes during their election.
        /// </summary>
        private async Task<RemoteNode> ConnectAsync(PeerId peer, IEnumerable<Multiaddr> addresses, bool wasDirect)
        {
            try
            {
                return await pool.DialAsync(peer, addresses).ConfigureAwait(false);
            }
            catch (WetwareException failure) when ((!wasDirect || failure is UnansweredException) && pool.Relayed(peer).Any())
            {
                return await pool.DialAsync(peer, pool.Relayed(peer)).ConfigureAwait(false);
            }
        }

        /// <summary>
        /// Keeps trying to replace a relayed connection by a direct one, because a relayed one is lost when the relay fails.
        /// </summary>
        private async Task ReplaceRelayedAsync(RemoteNode relayed, IReadOnlyList<Multiaddr> addresses)
        {
            var retry = new Retry(s_pauseMin, pool.Time) { DelayMax = s_directPauseMax };
            while (await Task.WhenAny(relayed.Closed, retry.DelayAsync(CancellationToken.None)).ConfigureAwait(false) != relayed.Closed)
            {
                try
                {
                    var direct = await pool.DialAsync(relayed.Peer, addresses.Where(IsDialled)).ConfigureAwait(false);
                    await (TryReplace(relayed, direct) ? relayed : direct).CloseAsync().ConfigureAwait(false);
                }
                catch (WetwareException failure)
                {
                    Log.DialFailed(pool._logger, relayed.Peer.ToString(), failure.Message);
                }
            }
        }

        private bool TryReplace(RemoteNode relayed, RemoteNode direct)
        {
            lock (_gate)
            {
                var isInUse = Living == relayed && !pool._stop.IsCancellationRequested;
                _current = isInUse ? Task.FromResult(direct) : _current;
                return isInUse;
            }
        }
    }
}
