using System.Net;
using System.Net.Sockets;
using Wetware.Core.Threading;
using Wetware.Rpc.Transport;

namespace Wetware.Rpc;

/// <summary>
/// Accepts connections on a TCP port or a Unix socket. Call <see cref="AcceptAsync"/> in a loop to secure or refuse each connection, or
/// <see cref="ServeAsync"/> to serve them all.
/// </summary>
public sealed class RpcListener : IDisposable
{
    private const int Backlog = 512;
    private readonly Socket _socket;
    private readonly ConnectionGroup _connections = new();
    private volatile bool _isDraining;
    private int _isDisposed;

    private RpcListener(Socket socket) => (_socket, EndPoint) = (socket, socket.LocalEndPoint!);

    /// <summary>The end point, with the port that the system chose if the requested port was 0.</summary>
    public EndPoint EndPoint { get; }

    /// <summary>Starts to listen.</summary>
    /// <param name="endPoint">
    /// An IP address and port (0 chooses a free port), or the path of a Unix socket. The socket file of a dead process is replaced.
    /// </param>
    /// <exception cref="SocketException">The address is in use, or does not belong to this host.</exception>
    public static RpcListener Listen(EndPoint endPoint)
    {
        ArgumentNullException.ThrowIfNull(endPoint);
        var isUnix = endPoint is UnixDomainSocketEndPoint;
        var socket = new Socket(endPoint.AddressFamily, SocketType.Stream, isUnix ? ProtocolType.Unspecified : ProtocolType.Tcp);
        try
        {
            if (endPoint is UnixDomainSocketEndPoint path)
            {
                SocketFile.DeleteIfStale(path);
            }

            socket.Bind(endPoint);
            socket.Listen(Backlog);
            return new RpcListener(socket);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Accepts the next connection, and returns its socket without TLS.</summary>
    /// <exception cref="OperationCanceledException">Canceled, or the listener was disposed.</exception>
    public async Task<Socket> AcceptAsync(CancellationToken cancellationToken = default)
    {
        try
        {
            return await _socket.AcceptAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception failure)
            when (failure is ObjectDisposedException or SocketException { SocketErrorCode: SocketError.OperationAborted })
        {
            throw new OperationCanceledException("the listener was closed", failure);
        }
        catch (ArgumentException) when (OperatingSystem.IsMacOS())
        {
            // On macOS, a connection that was already reset can be accepted without a remote address, which .NET fails to parse. Report it
            // as a reset.
            throw new SocketException((int)SocketError.ConnectionReset);
        }
    }

    /// <summary>Accepts unencrypted connections and serves them with the same options, until canceled or disposed.</summary>
    /// <param name="options">The options of every connection.</param>
    /// <param name="cancellationToken">Stops accepting, and closes the accepted connections.</param>
    public async Task ServeAsync(RpcOptions options, CancellationToken cancellationToken = default)
    {
        for (var retry = new Retry(TimeSpan.FromMilliseconds(Limits.AcceptPauseMilliseconds)); ; )
        {
            try
            {
                _connections.Start(Transports.FromSocket(await AcceptAsync(cancellationToken).ConfigureAwait(false)), options);
            }
            catch (SocketException)
            {
                // The peer has gone already, or the process has no free descriptor. Clients wait in the backlog meanwhile.
                await retry.DelayAsync(CancellationToken.None).ConfigureAwait(false);
            }
            catch (OperationCanceledException)
            {
                break;
            }
        }

        if (!_isDraining)
        {
            _connections.Dispose();
        }
    }

    /// <summary>Stops listening, and drains the connections of <see cref="ServeAsync"/> (<see cref="RpcConnection.DrainAsync"/>).</summary>
    /// <param name="cancellationToken">
    /// The deadline. When it is canceled, the remaining connections are closed, and the task completes without an exception.
    /// </param>
    public Task DrainAsync(CancellationToken cancellationToken)
    {
        _isDraining = true;
        Dispose();
        return _connections.DrainAsync(cancellationToken);
    }

    /// <summary>
    /// Stops listening. That ends <see cref="ServeAsync"/> and closes its connections. Sockets that you got from <c>AcceptAsync</c> stay
    /// open.
    /// </summary>
    public void Dispose()
    {
        _socket.Dispose();
        if (Interlocked.Exchange(ref _isDisposed, 1) == 0 && EndPoint is UnixDomainSocketEndPoint path)
        {
            File.Delete(path.ToString());
        }
    }
}
