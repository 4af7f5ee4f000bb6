using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;
using Wetware.Core;
using Wetware.Core.Files;
using Wetware.Core.Identity;
using Wetware.Core.Text;

namespace Wetware.Raft.Driver.Links;

/// <summary>The built-in transport: TCP, with the TLS of a secret or the user's own security on top.</summary>
internal sealed class TcpTransport : IDisposable
{
    private const int ReadBytes = 64 << 10;

    /// <summary>The pause after a failed accept, for example because the process has no free descriptor.</summary>
    private static readonly TimeSpan s_acceptPause = TimeSpan.FromMilliseconds(100);

    private readonly Socket _listener;
    private readonly Func<Stream, string?, CancellationToken, Task<Stream>>? _secure;
    private readonly SecretTls? _tls;
    private volatile bool _isDisposed;

    private TcpTransport(IPEndPoint listen, RaftMemberOptions options)
    {
        var secret = FindSecret(listen, options);
        _tls = secret is null ? null : new(secret);
        _secure = _tls is null ? options.Secure : _tls.SecureAsync;
        try
        {
            _listener = Bind(listen);
        }
        catch
        {
            _tls?.Dispose();
            throw;
        }
    }

    /// <summary>Why members on other hosts cannot connect, although the address suggests it; otherwise null.</summary>
    public string? Trouble { get; private init; }

    /// <exception cref="WetwareException">The port cannot be opened, or nothing would keep strangers out.</exception>
    public static async Task<TcpTransport> ListenAsync(string address, RaftMemberOptions options, CancellationToken cancellationToken)
    {
        var listen = options.Listen;
        try
        {
            var (host, port) = Split(address);
            if (listen is null)
            {
                var known = AddressText.IpOf(host);
                listen = new(known ?? (await Dns.GetHostAddressesAsync(host, cancellationToken).ConfigureAwait(false))[0], port);
            }

            return new(listen, options) { Trouble = options.Listen is null ? DescribeLoopback(host, listen) : null };
        }
        catch (SocketException failure)
        {
            throw new WetwareException(
                FailureReason.Invalid,
                $"cannot listen at {listen?.ToString() ?? address}: {failure.Message}; correct Address, or set Listen",
                failure
            );
        }
    }

    /// <summary>Explains a name that has resolved to loopback, as Debian's /etc/hosts has it for the host's own name; otherwise null.</summary>
    public static string? DescribeLoopback(string host, IPEndPoint resolved)
    {
        var isMeant = AddressText.IpOf(host) is not null || host is "localhost" || host.EndsWith(".localhost", StringComparison.Ordinal);
        return isMeant || !IPAddress.IsLoopback(resolved.Address)
            ? null
            : $"{host} resolves to the loopback address {resolved.Address} here, so members on other hosts cannot connect to this one; "
                + $"set Listen to new IPEndPoint(IPAddress.Any, {resolved.Port}), or correct /etc/hosts";
    }

    public async Task<IDuplexPipe> ConnectAsync(string address, CancellationToken cancellationToken)
    {
        var (host, port) = Split(address);
        var ip = AddressText.IpOf(host);
        var socket = ip is null
            ? new Socket(SocketType.Stream, ProtocolType.Tcp)
            : new(ip.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            EndPoint remote = ip is null ? new DnsEndPoint(host, port) : new IPEndPoint(ip, port);
            await socket.ConnectAsync(remote, cancellationToken).ConfigureAwait(false);

            // If nobody listens at a local port in the ephemeral range, a socket can connect to itself, and would block that port.
            if (socket.LocalEndPoint!.Equals(socket.RemoteEndPoint))
            {
                socket.LingerState = new(enable: true, seconds: 0);
                throw new SocketException((int)SocketError.ConnectionRefused);
            }
        }
        catch
        {
            socket.Dispose();
            throw;
        }

        return await OpenAsync(socket, address, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Passes incoming connections to the network, until this object is disposed.</summary>
    public async Task AcceptAsync(Network network, Action<Exception> warn)
    {
        while (!_isDisposed)
        {
            try
            {
                var socket = await _listener.AcceptAsync().ConfigureAwait(false);
                var peer = $"{(socket.RemoteEndPoint as IPEndPoint)?.Address}";
                _ = network.ServeAsync(peer, closed => OpenAsync(socket, dialed: null, closed), CancellationToken.None);
            }
            catch (Exception failure) when (failure is SocketException or ObjectDisposedException)
            {
                if (!_isDisposed)
                {
                    warn(new WetwareException($"cannot accept a connection: {failure.Message}", failure));
                    await Task.Delay(s_acceptPause).ConfigureAwait(false);
                }
            }
        }
    }

    public void Dispose()
    {
        _isDisposed = true;
        _listener.Dispose();
        _tls?.Dispose();
    }

    /// <summary>The secret that peers must have; null if the options ask for another security, or for none.</summary>
    private static ClusterSecret? FindSecret(IPEndPoint listen, RaftMemberOptions options)
    {
        if (options.Secure is not null || options.Open)
        {
            return null;
        }

        if (SecretFiles.FindGiven(options.Secret, options.SecretFile) is { } given)
        {
            return given;
        }

        if (!IPAddress.IsLoopback(listen.Address))
        {
            throw new WetwareOptionsException(
                $"anybody who can reach {listen} could read and change the state. Make a secret with ClusterSecret.Generate() or "
                    + "'ww auth secret', and give it to all members as Secret, SecretFile or the variable WW_SECRET"
            );
        }

        return SecretFiles.FindOrCreateOwn(options.Folder);
    }

    private static (string Host, int Port) Split(string address) =>
        AddressText.TrySplit(address, out var host, out var port) && port is not null
            ? (host, port.Value)
            : throw new InvalidDataException("that is no host:port");

    private static Socket Bind(IPEndPoint local)
    {
        var socket = new Socket(local.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            if (local.Address.Equals(IPAddress.IPv6Any))
            {
                socket.DualMode = true;
            }

            socket.Bind(local);
            socket.Listen();
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private async Task<IDuplexPipe> OpenAsync(Socket socket, string? dialed, CancellationToken cancellationToken)
    {
        try
        {
            socket.NoDelay = true;
            var plain = new NetworkStream(socket, ownsSocket: true);
            var secured = _secure is null
                ? plain
                : await _secure(plain, dialed, cancellationToken).WaitAsync(cancellationToken).ConfigureAwait(false);
            return new StreamPipe(secured, socket);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private sealed class StreamPipe(Stream stream, Socket socket) : IDuplexPipe, IDisposable
    {
        public PipeReader Input { get; } = PipeReader.Create(stream, new(bufferSize: ReadBytes, leaveOpen: true));

        public PipeWriter Output { get; } = PipeWriter.Create(stream, new(leaveOpen: true));

        public void Dispose()
        {
            socket.Dispose();
            stream.Dispose();
        }
    }
}
