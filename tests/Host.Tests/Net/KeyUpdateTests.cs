using System.Net;
using System.Net.Sockets;
using Wetware.Client.Net;
using Wetware.Client.Net.Managed;
using Wetware.Core.Identity;
using Wetware.Rpc;
using Wetware.Rpc.Transport;
using Wetware.Samples.Echo;

namespace Wetware.Host.Tests.Net;

/// <summary>The managed TLS provider changes its keys after 2^20 records, and asks its peer to do the same.</summary>
[Long]
public sealed class KeyUpdateTests
{
    [Theory]
    [InlineData(CryptoProvider.System)]
    [InlineData(CryptoProvider.Managed)]
    public async Task A_connection_outlives_its_first_keys(CryptoProvider serving)
    {
        var (limit, now) = (TestContext.Current.CancellationToken, DateTimeOffset.UtcNow);
        using var key = PeerKey.Create(KeyKind.Ecdsa, serving);
        using var server = new TlsSecurity(key, "ww", TimeProvider.System);
        using var listener = RpcListener.Listen(new IPEndPoint(IPAddress.Loopback, 0));
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(listener.EndPoint, limit);
        var accepting = server.AcceptAsync(await listener.AcceptAsync(limit), limit);

        using var own = P256Provider.For(CryptoProvider.Managed).Create();
        var tls = new ManagedTlsStream(new BatchingStream(socket), isServer: false);
        await tls.AuthenticateAsync(new(PeerCertificate.Encode(key, own, now.AddDays(-1), now.AddDays(1)), own, [.. "ww/1/ww"u8]), limit);
        using var bootstrap = Capability.Serve(new LengthServer());
        await using var served = RpcConnection.Start((await accepting).Transport, RpcOptions.Default with { Bootstrap = bootstrap });
        await using var connection = RpcConnection.Start(Transports.FromStream(new RecordPerByte(socket, tls), "the server"));
        using var echo = connection.Bootstrap<Echo.Client>();
        foreach (var length in new[] { 1 << 20, 1, 2 })
        {
            using var answer = echo.Say(new string('a', length), limit);
            Assert.Equal($"{length}", (await answer).Text.ToString());
        }
    }

    private sealed class LengthServer : Echo.IServer
    {
        public ValueTask SayAsync(CallContext<Echo.SayParams.Reader, Echo.SayResults.Builder> call)
        {
            call.Results.SetText($"{call.Params.Text.ToString().Length}");
            return default;
        }
    }

    /// <summary>Keeps synchronous writes until a flush, which saves a million system calls.</summary>
    private sealed class BatchingStream(Socket socket) : NetworkStream(socket)
    {
        private readonly List<byte> _kept = [];

        public override void Write(ReadOnlySpan<byte> buffer) => _kept.AddRange(buffer);

        public override Task FlushAsync(CancellationToken cancellationToken)
        {
            byte[] bytes = [.. _kept];
            _kept.Clear();
            return WriteAsync(bytes, cancellationToken).AsTask();
        }
    }

    private sealed class RecordPerByte(Socket socket, Stream tls) : NetworkStream(socket, ownsSocket: true)
    {
        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            tls.ReadAsync(buffer, cancellationToken);

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            for (var i = 0; i < buffer.Length; i++)
            {
                tls.Write(buffer.Span.Slice(i, 1));
            }

            return new(tls.FlushAsync(cancellationToken));
        }
    }
}
