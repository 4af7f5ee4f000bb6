using System.IO.Pipes;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Net.WebSockets;

namespace Wetware.Rpc.Transport;

/// <summary>
/// Addresses as URIs: <c>tcp://host:port</c>, <c>tls://host:port</c>, <c>unix:///path</c>, <c>pipe:///name</c> for a named pipe of the
/// current user, and <c>ws://</c> or <c>wss://</c> for a WebSocket.
/// </summary>
internal static class RpcAddress
{
    private const PipeOptions NamedPipe = PipeOptions.Asynchronous | PipeOptions.CurrentUserOnly;

    /// <summary>Connects. TLS checks the server's certificate against the trusted roots of the system.</summary>
    /// <param name="address">The server.</param>
    /// <param name="cancellationToken">Cancels the attempt. If a named pipe does not exist yet, this method waits until it does.</param>
    /// <exception cref="ArgumentException">The address has another form.</exception>
    public static async Task<FrameTransport> ConnectAsync(Uri address, CancellationToken cancellationToken)
    {
        switch (address.Scheme)
        {
            case "ws" or "wss":
                var socket = new ClientWebSocket();
                await OpenAsync(socket, socket.ConnectAsync(address, cancellationToken)).ConfigureAwait(false);
                return Transports.FromWebSocket(socket, address.Authority);
            case "pipe":
                var pipe = new NamedPipeClientStream(".", PipeName(address), PipeDirection.InOut, NamedPipe);
                await OpenAsync(pipe, pipe.ConnectAsync(cancellationToken)).ConfigureAwait(false);
                return Transports.FromStream(pipe, "a named pipe");
            case "tls":
                var tls = new SslClientAuthenticationOptions { TargetHost = address.IdnHost };
                return await Transports.ConnectTlsAsync(ToEndPoint(address), tls, null, cancellationToken).ConfigureAwait(false);
            default:
                return await Transports.ConnectAsync(ToEndPoint(address), cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Waits for one client of a named pipe. Call it again before you use the accepted connection, so that the pipe never ceases to exist
    /// between two clients.
    /// </summary>
    /// <exception cref="IOException">The pipe cannot be created. The method throws this directly, not through its task.</exception>
    public static Task<FrameTransport> AcceptPipeAsync(Uri address, CancellationToken cancellationToken)
    {
        var pipe = new NamedPipeServerStream(
            PipeName(address),
            PipeDirection.InOut,
            NamedPipeServerStream.MaxAllowedServerInstances,
            PipeTransmissionMode.Byte,
            NamedPipe
        );
        return AcceptAsync();

        async Task<FrameTransport> AcceptAsync()
        {
            await OpenAsync(pipe, pipe.WaitForConnectionAsync(cancellationToken)).ConfigureAwait(false);
            return Transports.FromStream(pipe, "a named pipe");
        }
    }

    /// <summary>The end point of a tcp, tls or unix address.</summary>
    /// <exception cref="ArgumentException">The address has another form.</exception>
    public static EndPoint ToEndPoint(Uri address) =>
        address switch
        {
            { Scheme: "unix", Host: "" } => new UnixDomainSocketEndPoint(address.LocalPath),
            { Scheme: "tcp" or "tls", Port: >= 0 } => IPAddress.TryParse(address.IdnHost, out var ip)
                ? new IPEndPoint(ip, address.Port)
                : new DnsEndPoint(address.IdnHost, address.Port),
            _ => throw new ArgumentException("the address is not like tcp://host:port, tls://host:port or unix:///path", nameof(address)),
        };

    private static string PipeName(Uri address) =>
        address is { Scheme: "pipe", Host: "", LocalPath.Length: > 1 }
            ? address.LocalPath[1..]
            : throw new ArgumentException("the address is not like pipe:///name", nameof(address));

    private static async Task OpenAsync(IDisposable resource, Task opening)
    {
        try
        {
            await opening.ConfigureAwait(false);
        }
        catch
        {
            resource.Dispose();
            throw;
        }
    }
}
