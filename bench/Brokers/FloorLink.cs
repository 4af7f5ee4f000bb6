using System.Buffers;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Wetware.Bench.Brokers;

/// <summary>
/// A loopback connection, plain or with TLS 1.3, between two processes of a floor: a minimal replicated write that serves as a baseline.
/// Batches go one way, and the number of stored batches the other. Its socket is never used asynchronously, so it blocks in the kernel and
/// no other thread takes part. One thread can send while another receives.
/// </summary>
internal sealed class FloorLink : IDisposable
{
    private const int TimeoutMilliseconds = 60_000;

    private readonly Stream _stream;
    private readonly byte[] _counts = new byte[64 * sizeof(long)];

    private FloorLink(Socket socket, bool isSecure)
    {
        socket.NoDelay = true;
        socket.SendTimeout = TimeoutMilliseconds;
        Socket = socket;
        _stream = isSecure ? new SslStream(new GatheringStream(socket)) : new NetworkStream(socket, ownsSocket: true);
    }

    public Socket Socket { get; }

    /// <summary>Connects to an address from <see cref="Accept"/>: a port, and with TLS a slash and the hash of the certificate.</summary>
    public static FloorLink Connect(string address)
    {
        var parts = address.Split('/');
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Connect(IPAddress.Loopback, int.Parse(parts[0]));
        var link = new FloorLink(socket, isSecure: parts.Length > 1);
        (link._stream as SslStream)?.AuthenticateAsClient(
            new SslClientAuthenticationOptions
            {
                TargetHost = "localhost",
                EnabledSslProtocols = SslProtocols.Tls13,
                RemoteCertificateValidationCallback = (_, other, _, _) => other?.GetCertHashString(HashAlgorithmName.SHA256) == parts[1],
            }
        );
        return link;
    }

    /// <summary>Prints an address, and waits for one connection to it.</summary>
    public static FloorLink Accept(bool isSecure)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest("CN=localhost", key, HashAlgorithmName.SHA256).CreateSelfSigned(
            DateTimeOffset.UtcNow.AddDays(-1),
            DateTimeOffset.UtcNow.AddDays(1)
        );
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var port = ((IPEndPoint)listener.LocalEndpoint).Port;
        Console.WriteLine(isSecure ? $"{port}/{certificate.GetCertHashString(HashAlgorithmName.SHA256)}" : $"{port}");
        var link = listener.Server.Poll(TimeSpan.FromMilliseconds(TimeoutMilliseconds), SelectMode.SelectRead)
            ? new FloorLink(listener.AcceptSocket(), isSecure)
            : throw new TimeoutException("nobody has connected to the floor");
        (link._stream as SslStream)?.AuthenticateAsServer(certificate, clientCertificateRequired: false, SslProtocols.Tls13, false);
        return link;
    }

    public void Send(ReadOnlySpan<byte> bytes)
    {
        _stream.Write(bytes);
        _stream.Flush();
    }

    /// <summary>Returns false if the connection has ended before the batch.</summary>
    public bool TryReceive(Span<byte> batch) => _stream.ReadAtLeast(batch, batch.Length, throwOnEndOfStream: false) == batch.Length;

    public void SendCount(long count)
    {
        Span<byte> bytes = stackalloc byte[sizeof(long)];
        BitConverter.TryWriteBytes(bytes, count);
        Send(bytes);
    }

    /// <summary>
    /// Waits for the other side's number of stored batches, and returns the latest one. It reads all counts that have arrived, because a
    /// poll of the socket would miss one that stayed in the buffer of the TLS stream.
    /// </summary>
    public long ReceiveCount()
    {
        var bytes = _stream.ReadAtLeast(_counts, sizeof(long));
        var rest = -bytes & (sizeof(long) - 1);
        _stream.ReadExactly(_counts, bytes, rest);
        return BitConverter.ToInt64(_counts, bytes + rest - sizeof(long));
    }

    public void Dispose() => _stream.Dispose();

    /// <summary>Joins the TLS records of a batch, each of which would be a system call of its own.</summary>
    private sealed class GatheringStream(Socket socket) : NetworkStream(socket, ownsSocket: true)
    {
        /// <summary>
        /// Gathered data is sent at this size, so that the receiver can decrypt one part while the sender encrypts the next.
        /// </summary>
        private const int SendBytes = 128 << 10;

        private readonly ArrayBufferWriter<byte> _gathered = new(2 * SendBytes);

        public override int Read(Span<byte> buffer) => Socket.Receive(buffer);

        public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

        public override void Write(ReadOnlySpan<byte> buffer)
        {
            _gathered.Write(buffer);
            if (_gathered.WrittenCount >= SendBytes)
            {
                Flush();
            }
        }

        public override void Flush()
        {
            for (var rest = _gathered.WrittenSpan; !rest.IsEmpty; )
            {
                rest = rest[Socket.Send(rest)..];
            }

            _gathered.ResetWrittenCount();
        }
    }
}
