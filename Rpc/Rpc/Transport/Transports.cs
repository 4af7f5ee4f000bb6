using System.IO.Pipelines;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Net.WebSockets;
using Wetware.Core.Threading;

namespace Wetware.Rpc.Transport;

/// <summary>Makes transports.</summary>
public static class Transports
{
    /// <summary>
    /// Creates a transport over a connected stream socket, TCP or Unix. The transport owns the socket. Do not pass a socket on which an
    /// asynchronous operation has been used.
    /// </summary>
    public static FrameTransport FromSocket(Socket socket)
    {
        ArgumentNullException.ThrowIfNull(socket);
        return FromSocket(socket, ReceiveThreads.Unowned);
    }

    /// <summary>Creates a transport over a stream, such as a TLS stream. The transport owns the stream.</summary>
    /// <param name="stream">Readable and writable.</param>
    /// <param name="peer">The name of the peer, for logs and error messages.</param>
    public static FrameTransport FromStream(Stream stream, string peer)
    {
        ArgumentNullException.ThrowIfNull(stream);
        return new PipeTransport(new StreamPipe(stream, stream), peer, isStream: true);
    }

    /// <summary>Creates a transport over the binary messages of an open WebSocket. The transport owns the socket.</summary>
    /// <param name="socket">
    /// The WebSocket. Each RPC frame is sent as one WebSocket message, as in the C++ implementation. A received WebSocket message can also
    /// hold several frames, or part of one.
    /// </param>
    /// <param name="peer">The name of the peer, for logs and error messages.</param>
    public static FrameTransport FromWebSocket(WebSocket socket, string peer)
    {
        var input = WebSocketStream.Create(socket, WebSocketMessageType.Binary, closeTimeout: TimeSpan.Zero);
        return new PipeTransport(new StreamPipe(input, new WebSocketOutput(socket)), peer, isStream: true)
        {
            CloseOutputAsync = async limit =>
                await socket.CloseOutputAsync(WebSocketCloseStatus.NormalClosure, null, limit).ConfigureAwait(false),
        };
    }

    /// <summary>Creates a transport over a pipe. The transport owns the pipe.</summary>
    /// <param name="pipe">The input from the peer and the output to it.</param>
    /// <param name="peer">The name of the peer, for logs and error messages.</param>
    public static FrameTransport FromPipe(IDuplexPipe pipe, string peer)
    {
        ArgumentNullException.ThrowIfNull(pipe);
        return new PipeTransport(pipe, peer, isStream: false);
    }

    /// <summary>Creates two connected transports in memory.</summary>
    public static (FrameTransport One, FrameTransport Other) InMemory()
    {
        var options = new PipeOptions(useSynchronizationContext: false);
        var there = new Pipe(options);
        var back = new Pipe(options);
        return (
            FromPipe(new DuplexPipe(back.Reader, there.Writer), "in-memory"),
            FromPipe(new DuplexPipe(there.Reader, back.Writer), "in-memory")
        );
    }

    /// <summary>Connects over TCP, or to a Unix socket.</summary>
    /// <param name="endPoint">An address, a host name with a port, or a path.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="SocketException">No server answers there.</exception>
    public static async Task<FrameTransport> ConnectAsync(EndPoint endPoint, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(endPoint);
        return FromSocket(await DialAsync(endPoint, cancellationToken).ConfigureAwait(false));
    }

    /// <summary>Connects over TCP and secures the connection.</summary>
    /// <param name="endPoint">An address, or a host name with a port.</param>
    /// <param name="options">The expected identity of the peer, and the certificate of this side.</param>
    /// <param name="established">Checks the finished handshake. An exception refuses the connection.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="System.Security.Authentication.AuthenticationException">
    /// The handshake failed, or the peer has not proved the expected identity.
    /// </exception>
    public static async Task<FrameTransport> ConnectTlsAsync(
        EndPoint endPoint,
        SslClientAuthenticationOptions options,
        Action<SslStream>? established = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(endPoint);
        var socket = StreamSocket.For(await DialAsync(endPoint, cancellationToken).ConfigureAwait(false), ReceiveThreads.Unowned);
        return await SecureAsync(socket, tls => tls.AuthenticateAsClientAsync(options, cancellationToken), established, cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>Secures an accepted connection.</summary>
    /// <param name="socket">The socket. The transport owns it. It is disposed if this method fails.</param>
    /// <param name="options">The certificate of this side, and the expected identity of the peer.</param>
    /// <param name="established">Checks the finished handshake. An exception refuses the connection.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="System.Security.Authentication.AuthenticationException">
    /// The handshake failed, or the peer has not proved the expected identity.
    /// </exception>
    public static Task<FrameTransport> AcceptTlsAsync(
        Socket socket,
        SslServerAuthenticationOptions options,
        Action<SslStream>? established = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(socket);
        return SecureAsync(
            StreamSocket.For(socket, ReceiveThreads.Unowned),
            tls => tls.AuthenticateAsServerAsync(options, cancellationToken),
            established,
            cancellationToken
        );
    }

    internal static FrameTransport FromSocket(Socket socket, ReceiveThreads threads)
    {
        Prepare(socket);
        return new SocketTransport(StreamSocket.For(socket, threads));
    }

    /// <summary>Performs a handshake. Disposes the socket if it fails.</summary>
    internal static Task<FrameTransport> SecureAsync(
        StreamSocket socket,
        Func<SslStream, Task> authenticate,
        Action<SslStream>? established,
        CancellationToken cancellationToken
    ) =>
        SecureAsync(
            new TlsSocket(socket, static records => new SslStream(records, leaveInnerStreamOpen: true)),
            async tls =>
            {
                await authenticate((SslStream)tls).ConfigureAwait(false);
                established?.Invoke((SslStream)tls);
            },
            cancellationToken
        );

    /// <summary>Performs a handshake with any implementation of TLS. Disposes the socket if it fails.</summary>
    internal static async Task<FrameTransport> SecureAsync(
        TlsSocket secured,
        Func<Stream, Task> authenticate,
        CancellationToken cancellationToken
    )
    {
        try
        {
            Prepare(secured.Socket);
            var transport = new SocketTransport(secured);
            await using (Guard.Unowned.Register(() => secured.TryShutDown(), cancellationToken).ConfigureAwait(false))
            {
                await secured.AuthenticateAsync(authenticate).ConfigureAwait(false);
            }

            cancellationToken.ThrowIfCancellationRequested();
            return transport;
        }
        catch (Exception failure)
        {
            secured.Dispose();
            cancellationToken.ThrowIfCancellationRequested();
            throw failure is ObjectDisposedException ? new IOException("the connection was closed", failure) : failure;
        }
    }

    private static void Prepare(Socket socket)
    {
        try
        {
            if (socket.ProtocolType == ProtocolType.Tcp)
            {
                socket.NoDelay = true;
            }

            Liveness.Watch(socket);
        }
        catch (SocketException failure) when (failure.SocketErrorCode is SocketError.InvalidArgument or SocketError.ProtocolOption)
        {
            // Ignore the error. macOS refuses socket options after a reset, which the first receive will report. Early builds of Windows 10
            // lack some keep-alive options.
        }
    }

    /// <summary>
    /// Connects synchronously on an extra thread. A single asynchronous call would register the socket with .NET's socket engine, and each
    /// packet would then wake one of its threads.
    /// </summary>
    internal static async Task<Socket> DialAsync(EndPoint endPoint, CancellationToken cancellationToken)
    {
        var socket = NewSocket(endPoint);
        var connecting = Task.Factory.StartNew(
            () => socket.Connect(endPoint),
            cancellationToken,
            TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously,
            TaskScheduler.Default
        );
        try
        {
            await connecting.WaitAsync(cancellationToken).ConfigureAwait(false);
            return socket;
        }
        catch
        {
            // Disposing the socket aborts the connect. Its exception adds nothing, so it is only marked as observed.
            socket.Dispose();
            _ = connecting.ContinueWith(static ended => ended.Exception, TaskScheduler.Default);
            throw;
        }
    }

    private static Socket NewSocket(EndPoint endPoint) =>
        endPoint switch
        {
            UnixDomainSocketEndPoint => new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified),
            DnsEndPoint { AddressFamily: AddressFamily.Unspecified } => new Socket(SocketType.Stream, ProtocolType.Tcp),
            _ => new Socket(endPoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp),
        };

    private sealed record DuplexPipe(PipeReader Input, PipeWriter Output) : IDuplexPipe;

    private sealed class StreamPipe(Stream input, Stream output) : IDuplexPipe
    {
        public PipeReader Input { get; } =
            PipeReader.Create(
                input is SslStream ? input : new ReadAheadStream(input),
                new StreamPipeReaderOptions(bufferSize: Limits.ReceiveBytes, useZeroByteReads: true)
            );

        public PipeWriter Output { get; } =
            PipeWriter.Create(output, new StreamPipeWriterOptions(minimumBufferSize: Limits.SendBatchBytes));
    }
}
