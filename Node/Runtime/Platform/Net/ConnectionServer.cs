using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Core.Threading;
using Wetware.Host.Platform.Loops;
using Wetware.Rpc;

namespace Wetware.Host.Platform.Net;

/// <summary>Accepts connections on one listener, up to <c>Limits.ConnectionsMax</c>, and logs the reason for the end of each.</summary>
/// <param name="listener">The listener.</param>
/// <param name="security">Does the handshake of each connection.</param>
/// <param name="terminal">
/// Creates the bootstrap capability of a connection. After a login, the capability calls the given action, with true if the peer is a node
/// of the cluster.
/// </param>
/// <param name="peers">Limits the memory that the connections hold.</param>
/// <param name="heap">Is notified of released memory, so that it can start a collection.</param>
/// <param name="logger">Logs why connections end.</param>
/// <param name="time">The clock of the node.</param>
internal sealed class ConnectionServer(
    RpcListener listener,
    IConnectionSecurity security,
    Func<PeerConnection, Action<bool>, Capability> terminal,
    PeerMemory peers,
    Heap heap,
    ILogger logger,
    TimeProvider time
)
{
    private readonly Retry _retry = Descriptors.NewRetry();
    private readonly ConcurrentDictionary<RpcConnection, (PeerId Peer, string Remote, CallPace Pace)> _connections = new();
    private readonly UnauthenticatedConnections _unauthenticated = new(Limits.StrangersPerAddressMax, Limits.StrangersMax);
    private readonly Tarpit _tarpit = new(time);
    private readonly LogThrottle _offences = new(linesAtOnce: 1, secondsEach: 60, time);
    private readonly LogThrottle _refusals = new(linesAtOnce: 20, secondsEach: 10, time);
    private readonly LogThrottle _shortages = new(linesAtOnce: 1, secondsEach: 60, time);
    private readonly LogThrottle _pauses = new(linesAtOnce: 1, secondsEach: 60, time);
    private int _open;
    private int _clients;

    /// <summary>The number of open connections, including those without a login.</summary>
    public int Open => Volatile.Read(ref _open);

    /// <summary>Returns whether a peer is a member of the consensus.</summary>
    public required Func<PeerId, bool> IsMember { get; init; }

    /// <summary>Is told the peer and the remote address of each new connection.</summary>
    public Action<PeerId, string>? Accepted { get; init; }

    /// <summary>The peer and the remote address of each connection.</summary>
    public IEnumerable<(PeerId Peer, string Remote)> Peers => _connections.Select(static one => (one.Value.Peer, one.Value.Remote));

    /// <summary>Runs until it is cancelled, and then closes all connections.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        try
        {
            while (true)
            {
                await UntilDescriptorsAsync(stop).ConfigureAwait(false);
                try
                {
                    Accept(await listener.AcceptAsync(stop).ConfigureAwait(false), stop);
                }
                catch (SocketException failure)
                {
                    Refuse("a peer", $"the system could not accept it: {failure.Message}");
                    await _retry.DelayAsync(stop).ConfigureAwait(false);
                }
            }
        }
        catch (OperationCanceledException)
        {
            foreach (var connection in _connections.Keys)
            {
                connection.Dispose();
            }
        }
    }

    /// <summary>Closes the connections of peers that the admission check no longer accepts.</summary>
    public void CloseRefused(IAdmission admission)
    {
        foreach (var (connection, (peer, remote, _)) in _connections)
        {
            if (!peer.IsNone && admission.Refuse(peer, default, asNode: false) is { } refusal)
            {
                Refuse(remote, $"peer {peer} is no longer admitted: {refusal}");
                connection.Dispose();
            }
        }
    }

    /// <summary>Waits while the process has too few file descriptors. New connections wait in the listen backlog until then.</summary>
    private async Task UntilDescriptorsAsync(CancellationToken stop)
    {
        // With a low limit, loaded libraries alone may use every descriptor outside the reserve. So the first few connections may take up
        // to half of the reserve; otherwise none could be accepted.
        while (Descriptors.AreScarce(Descriptors.Reserve / (Open < Descriptors.Reserve / 4 ? 2 : 1)))
        {
            if (_shortages.TryTake(out _))
            {
                Log.DescriptorsScarce(logger, Descriptors.Max, Descriptors.Reserve, listener.EndPoint.ToString()!);
            }

            _unauthenticated.DismissOlderThan(TimeSpan.FromSeconds(Limits.StrangerSecondsScarce));
            await _retry.DelayAsync(stop).ConfigureAwait(false);
        }
    }

    private void Accept(Socket socket, CancellationToken stop)
    {
        var remote = socket.RemoteEndPoint?.ToString() is { Length: > 0 } name ? name : "a Unix socket";
        if (Interlocked.Increment(ref _open) > Limits.ConnectionsMax)
        {
            Interlocked.Decrement(ref _open);
            Refuse(remote, $"there are already {Limits.ConnectionsMax} connections");
            socket.Dispose();
            return;
        }

        TcpUserTimeout.Set(socket);
        _ = ServeAsync(socket, remote, stop);
    }

    private async Task ServeAsync(Socket socket, string remote, CancellationToken stop)
    {
        using var pending = new UnauthenticatedConnection((socket.RemoteEndPoint as IPEndPoint)?.Address ?? IPAddress.None, time, stop);
        _unauthenticated.Add(pending);
        try
        {
            if (await SecureAsync(socket, remote, pending, stop).ConfigureAwait(false) is { } secured)
            {
                await ServeAsync(secured, remote, pending, stop).ConfigureAwait(false);
            }
        }
        finally
        {
            _unauthenticated.Remove(pending);
            Invariant.Check(Interlocked.Decrement(ref _open) >= 0);
        }
    }

    private async Task<PeerConnection?> SecureAsync(Socket socket, string remote, UnauthenticatedConnection pending, CancellationToken stop)
    {
        pending.Expect(Limits.HandshakeSecondsMax);
        try
        {
            await _tarpit.WaitAsync(pending.Address, pending.Token).ConfigureAwait(false);
            return await security.AcceptAsync(socket, pending.Token).ConfigureAwait(false);
        }
        catch (HandshakeException refused)
        {
            Refuse(remote, refused.Message);
            Blame(pending.Address);
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            Refuse(remote, $"no handshake within {pending.Age.TotalSeconds:0} s");
        }
        catch (OperationCanceledException)
        {
            Log.ConnectionClosed(logger, remote, "the node stops");
        }

        socket.Dispose();
        return null;
    }

    private async Task ServeAsync(PeerConnection secured, string remote, UnauthenticatedConnection pending, CancellationToken stop)
    {
        RpcConnection connection;
        var login = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        var memory = peers.NewStranger(secured.Peer, IsLink);
        var pace = NewPace(secured.Peer, () => MayPause(remote, IsLink()));
        using (var bootstrap = terminal(secured, LogIn))
        {
            var options = RpcOptions.Inline with
            {
                ReceiveThreadsMax = Rpc.Limits.ClusterReceiveThreadsMax,
                Bootstrap = bootstrap,
                SilenceMax = TimeSpan.FromSeconds(Limits.SilenceSecondsMax),
                SendQueueBytesMax = Limits.SendQueueBytesMax,
                Memory = memory,
                Pace = pace,
                RelaysDisconnects = true,
                OnError = (id, failure) => Log.HandlerFailed(logger, remote, id, failure),
            };
            connection = RpcConnection.Start(secured.Transport, options);
        }

        Invariant.Check(_connections.TryAdd(connection, (secured.Peer, remote, pace)));
        Metrics.ConnectionsAccepted.Add(1);
        Accepted?.Invoke(secured.Peer, remote);
        CloseIfUnwanted(connection, secured.Peer, remote, stop);
        pending.Expect(Limits.LoginSecondsMax);
        Task first = Task.WhenAny(login.Task, connection.Closed);
        await first.WaitAsync(pending.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _unauthenticated.Remove(pending);
        if (!login.Task.IsCompleted && !connection.Closed.IsCompleted && !stop.IsCancellationRequested)
        {
            Refuse(remote, $"no login within {pending.Age.TotalSeconds:0} s");
            connection.Dispose();
        }

        await WhileOpenAsync(connection, remote, isClient: login.Task is { IsCompletedSuccessfully: true, Result: false })
            .ConfigureAwait(false);
        heap.ReleasedByPeer(memory.Bytes);
        if (
            IsOfPeer((await connection.Closed.ConfigureAwait(false)).Kind)
            || !(login.Task.IsCompleted || pending.Token.IsCancellationRequested)
        )
        {
            Blame(pending.Address);
        }

        bool IsLink() => login.Task is { IsCompletedSuccessfully: true, Result: true } && (secured.Peer.IsNone || IsMember(secured.Peer));

        // Raise the memory quota inside the login callback: the peer's next call may arrive before this method continues.
        void LogIn(bool isNode)
        {
            memory.BytesMax = Limits.PeerBytesMax;
            login.TrySetResult(isNode);
        }
    }

    private void CloseIfUnwanted(RpcConnection connection, PeerId peer, string remote, CancellationToken stop)
    {
        if (stop.IsCancellationRequested)
        {
            // The stop may have closed all connections just before this one was added.
            connection.Dispose();
        }

        if (!peer.IsNone && _connections.Values.Count(other => other.Peer == peer) > Limits.ConnectionsPerPeerMax)
        {
            Refuse(remote, $"peer {peer} already has {Limits.ConnectionsPerPeerMax} connections");
            connection.Dispose();
        }
    }

    private CallPace NewPace(PeerId peer, Func<bool> mayPause) =>
        !peer.IsNone && _connections.Values.FirstOrDefault(other => other.Peer == peer).Pace is { } earlier
            ? new CallPace(earlier) { MayPause = mayPause }
            : new CallPace(Limits.WastedCallsPerSecondMax, time) { MayPause = mayPause };

    /// <summary>
    /// Counts a failed connection against its address, whose new connections are delayed if many fail. Connections that this node has
    /// closed for a timeout or to make room are not counted: their peers may be honest.
    /// </summary>
    private void Blame(IPAddress address)
    {
        if (_tarpit.Failed(address))
        {
            Metrics.Backoffs.Add(1);
            if (_offences.TryTake(out _))
            {
                Log.BacksOff(logger, address, Tarpit.FailuresPerSecond);
            }
        }
    }

    private bool MayPause(string remote, bool isMember)
    {
        // Never pause a member's connection: that would stop Raft too, and clients could cause the pause with calls that the member relays.
        if (isMember)
        {
            return false;
        }

        Metrics.Pauses.Add(1);
        if (_pauses.TryTake(out _))
        {
            Log.Paused(logger, remote, Limits.WastedCallsPerSecondMax);
        }

        return true;
    }

    private async Task WhileOpenAsync(RpcConnection connection, string remote, bool isClient)
    {
        if (isClient && Interlocked.Increment(ref _clients) > Limits.ClientsMax)
        {
            Refuse(remote, $"there are already {Limits.ClientsMax} connections of clients");
            connection.Dispose();
        }

        var reason = await connection.Closed.ConfigureAwait(false);
        Interlocked.Add(ref _clients, isClient ? -1 : 0);
        Invariant.Check(_connections.TryRemove(connection, out _));
        if (IsOfPeer(reason.Kind))
        {
            Refuse(remote, reason.ToString());
        }
        else if (reason.Kind is CloseKind.Fault)
        {
            Log.ConnectionFault(logger, remote, reason.ToString());
        }
        else
        {
            Log.ConnectionClosed(logger, remote, reason.ToString());
        }
    }

    private static bool IsOfPeer(CloseKind kind) =>
        kind
            is CloseKind.FrameTooLarge
                or CloseKind.Malformed
                or CloseKind.ProtocolError
                or CloseKind.MemoryFull
                or CloseKind.SendQueueFull;

    private void Refuse(string remote, string reason)
    {
        Metrics.ConnectionsRefused.Add(1);
        if (_refusals.TryTake(out var leftOut))
        {
            Log.ConnectionRefused(logger, remote, reason, leftOut > 0 ? $" ({leftOut} more since the last line)" : "");
        }
        else
        {
            Log.ConnectionRefusedToo(logger, remote, reason);
        }
    }
}
