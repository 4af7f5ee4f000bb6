using System.Net;
using System.Net.Sockets;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Host.Membership.Boot;
using Wetware.Host.Platform.Net;
using Wetware.Membership.Boot;
using Wetware.Membership.Gossip;

namespace Wetware.Host.Membership;

/// <summary>
/// The datagram sockets of a node, one for each address that it listens on. They carry short gossip frames and the packets of nodes that
/// search for peers. Lost datagrams are not an error.
/// </summary>
internal sealed class GossipSockets(NodeNetwork network, TimeProvider time) : IAsyncDisposable
{
    private const int DatagramBytesMax = 2_048;

    /// <summary>
    /// The longest wait for a datagram. The wait needs a limit, because on some systems closing a socket does not end a blocked call.
    /// </summary>
    private static readonly TimeSpan s_pollMax = TimeSpan.FromSeconds(2);

    private readonly List<Socket> _sockets = [];
    private readonly List<Task> _receivers = [];
    private readonly CancellationTokenSource _stop = new();
    private readonly ResolvedNames _names = new(network.ResolveAsync, time);

    /// <summary>Adds a bound socket, and takes ownership. Must be called before <see cref="Start"/>.</summary>
    public void Add(Socket socket)
    {
        Invariant.Check(_receivers.Count == 0 && !_sockets.Contains(socket));
        _sockets.Add(socket);
    }

    /// <summary>Begins to receive.</summary>
    /// <param name="frames">Receives each frame, on any thread. The frame is valid during the call.</param>
    /// <param name="boot">Receives the boot (peer discovery) packets. If it is null, they count as frames.</param>
    public void Start(Action<ReadOnlySpan<byte>> frames, BootLoop? boot)
    {
        foreach (var socket in _sockets)
        {
            _receivers.Add(
                Task.Factory.StartNew(
                    () => Receive(socket, frames, boot),
                    CancellationToken.None,
                    TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously,
                    TaskScheduler.Default
                )
            );
        }
    }

    /// <summary>Sends a frame to the first address that supports datagrams. Returns false if there is none, or no route to it.</summary>
    public bool TrySend(ReadOnlySpan<Multiaddr> addresses, ReadOnlySpan<byte> frame)
    {
        foreach (var address in addresses)
        {
            if (Resolve(address) is { } endPoint && _sockets.Find(socket => socket.AddressFamily == endPoint.AddressFamily) is { } socket)
            {
                try
                {
                    if (network.Reaches(endPoint))
                    {
                        socket.SendTo(frame, SocketFlags.None, endPoint);
                    }
                }
                catch (SocketException failure)
                {
                    // If there is no route, return false, so that the caller uses a connection, which might succeed through a relay. Any
                    // other failure counts as a lost datagram.
                    return failure.SocketErrorCode is not (SocketError.NetworkUnreachable or SocketError.HostUnreachable);
                }

                return true;
            }
        }

        return false;
    }

    private IPEndPoint? Resolve(Multiaddr address) =>
        Endpoints.ToEndPoint(address) switch
        {
            IPEndPoint endPoint => endPoint,
            DnsEndPoint name => _names.Find(name),
            _ => null,
        };

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        _sockets.ForEach(static socket => socket.Dispose());
        foreach (var receiver in _receivers)
        {
            await receiver.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        _stop.Dispose();
    }

    /// <summary>
    /// Receives datagrams on a dedicated thread. Waking the thread pool for each datagram would cost an idle node more than the gossip.
    /// </summary>
    private void Receive(Socket socket, Action<ReadOnlySpan<byte>> frames, BootLoop? boot)
    {
        var buffer = new byte[DatagramBytesMax];
        var from = new SocketAddress(socket.AddressFamily);
        var answers = BootSocket.Of(socket);
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                if (!socket.Poll(s_pollMax, SelectMode.SelectRead))
                {
                    continue;
                }

                var length = socket.ReceiveFrom(buffer, SocketFlags.None, from);
                if (boot is not null && BootCodec.IsLikely(buffer.AsSpan(0, length)))
                {
                    boot.Deliver(new BootDatagram(buffer[..length], (IPEndPoint)new IPEndPoint(IPAddress.Any, 0).Create(from), answers));
                    continue;
                }

                if (!GossipEndpoint.IsOpen(buffer.AsSpan(0, length)))
                {
                    frames(buffer.AsSpan(0, length));
                }
            }
            catch (SocketException)
            {
                // An earlier datagram met a closed port, or a received one was too long. The next one may succeed.
            }
            catch (ObjectDisposedException)
            {
                return;
            }
        }
    }
}
