using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Rpc;
using Wetware.Samples.Echo;

namespace Wetware.Host.Tests.Net;

/// <summary>The same contract for each pair of cryptography providers.</summary>
public abstract class TlsTests(CryptoProvider serving, CryptoProvider calling) : IDisposable
{
    private readonly PeerKey _server = PeerKey.Create(KeyKind.Ecdsa, Supported(serving));
    private readonly PeerKey _client = PeerKey.Create(KeyKind.Ecdsa, Supported(calling));
    private readonly RpcListener _listener = RpcListener.Listen(new IPEndPoint(IPAddress.Loopback, 0));

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _listener.Dispose();
        _server.Dispose();
        _client.Dispose();
        GC.SuppressFinalize(this);
    }

    [Fact]
    public async Task Both_sides_learn_the_others_identity_and_share_a_unique_binding()
    {
        using var server = new TlsSecurity(_server, "ww", TimeProvider.System);
        using var client = new TlsSecurity(_client, "ww", TimeProvider.System);
        using var stranger = new TlsSecurity(_client, "ww", TimeProvider.System);
        var (accepted, dialled) = await MeetAsync(server, client, _server.Peer);
        Assert.Equal(_client.Peer, accepted.Connection!.Peer);
        Assert.Equal(_server.Peer, dialled.Connection!.Peer);
        Assert.Equal(accepted.Connection.Binding, dialled.Connection.Binding);
        Assert.NotEqual(ChannelBinding.None, dialled.Connection.Binding);

        // With another certificate, as after a restart, the same peer has another binding.
        var (again, _) = await MeetAsync(server, stranger, _server.Peer);
        Assert.NotEqual(accepted.Connection.Binding, again.Connection!.Binding);
    }

    [Fact]
    public async Task A_peer_that_was_not_dialled_is_refused()
    {
        using var server = new TlsSecurity(_server, "ww", TimeProvider.System);
        using var client = new TlsSecurity(_client, "ww", TimeProvider.System);
        var (_, dialled) = await MeetAsync(server, client, _client.Peer);
        Assert.Equal($"it is peer {_server.Peer}, not {_client.Peer}", dialled.Refusal);
    }

    [Fact]
    public async Task Clusters_do_not_mix()
    {
        using var server = new TlsSecurity(_server, "ww", TimeProvider.System);
        using var client = new TlsSecurity(_client, "other", TimeProvider.System);
        var (accepted, dialled) = await MeetAsync(server, client, PeerId.None);

        // The reason is read from the texts of OpenSSL and BouncyCastle. Schannel has others.
        var knowsWhy = OperatingSystem.IsLinux() || (serving == CryptoProvider.Managed && calling == CryptoProvider.Managed);
        Assert.StartsWith(
            knowsWhy ? "it has another namespace than 'other', or another major version than 1" : "",
            dialled.Refusal,
            StringComparison.Ordinal
        );
        Assert.NotNull(accepted.Refusal);
    }

    [Theory]
    [InlineData("expired", "its certificate has expired")]
    [InlineData("early", "its certificate is not valid yet; compare the clocks")]
    [InlineData("unnamed", "its certificate names no peer")]
    [InlineData("stolen", "the peer key in its certificate did not sign it")]
    [Long]
    public async Task A_certificate_that_proves_nothing_is_refused_on_either_side_with_the_reason(string flaw, string reason)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "the forgery needs a key that TLS can use and that can be exported");
        using var bad = new TlsSecurity(_server, _ => ProviderOf(Flawed(flaw)), "ww", TimeProvider.System);
        using var good = new TlsSecurity(_client, "ww", TimeProvider.System);
        var (_, dialled) = await MeetAsync(bad, good, PeerId.None);
        Assert.Equal(reason, dialled.Refusal);
        var (accepted, _) = await MeetAsync(good, bad, PeerId.None);
        Assert.Equal(reason, accepted.Refusal);
    }

    [Fact]
    public async Task A_peer_without_certificate_protocol_or_TLS_1_3_is_refused()
    {
        Supported(CryptoProvider.System);
        using var server = new TlsSecurity(_server, "ww", TimeProvider.System);
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = "",
            EnabledSslProtocols = SslProtocols.Tls13,
            ApplicationProtocols = [new SslApplicationProtocol("ww/1/ww")],
            RemoteCertificateValidationCallback = (_, certificate, _, _) => certificate is not null,
        };
        Assert.Equal("it sent no certificate", (await AcceptAsync(server, options)).Refusal);

        using var certificate = PeerCertificate.Create(_client, DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        options.ClientCertificates = [certificate];
        Assert.NotNull((await AcceptAsync(server, options)).Connection);

        options.ApplicationProtocols = null;
        Assert.StartsWith("it has another namespace", (await AcceptAsync(server, options)).Refusal, StringComparison.Ordinal);

        options.ApplicationProtocols = [new SslApplicationProtocol("ww/1/ww")];
        options.EnabledSslProtocols = SslProtocols.Tls12;
        Assert.StartsWith("no TLS handshake", (await AcceptAsync(server, options)).Refusal, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("GET / HTTP/1.1\r\nHost: x\r\n\r\n")]
    [InlineData("\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0")]
    public async Task Bytes_without_a_handshake_are_refused_in_one_line(string bytes)
    {
        using var server = new TlsSecurity(_server, "ww", TimeProvider.System);
        var accepting = AcceptAsync(server);
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(_listener.EndPoint, Limit);
        await socket.SendAsync(Encoding.ASCII.GetBytes(bytes), Limit);
        var refusal = (await accepting).Refusal;
        Assert.NotNull(refusal);
        Assert.DoesNotContain('\n', refusal);
    }

    /// <summary>
    /// With isStream, TLS runs over a Stream, as on a connection through a relay. The message sizes lie around that of a TLS record (16
    /// KiB), and beyond what one send takes.
    /// </summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Messages_of_all_sizes_cross_in_both_directions_at_once(bool isStream)
    {
        var (served, connection) = await OpenAsync(isStream ? await DialAsync() : null);
        await using (served)
        await using (connection)
        {
            using var echo = connection.Bootstrap<Echo.Client>();
            int[] sizes = [0, 1, 16_200, 16_384, 16_385, 70_000, 1_000_000];
            await Task.WhenAll(sizes.Select(size => SayAsync(echo, size))).WaitAsync(Limit);
            await served.DisposeAsync();
            Assert.Equal(CloseKind.PeerClosed, (await connection.Closed.WaitAsync(Limit)).Kind);
        }
    }

    [Fact]
    public async Task A_changed_bit_ends_the_connection()
    {
        var line = await DialAsync();
        var (served, connection) = await OpenAsync(line);
        await using (served)
        await using (connection)
        {
            using var echo = connection.Bootstrap<Echo.Client>();
            await SayAsync(echo, 10);
            line.IsNoisy = true;
            Assert.Equal(RpcErrorType.Disconnected, (await Assert.ThrowsAsync<RpcException>(() => SayAsync(echo, 10))).Type);
            Assert.Equal(CloseKind.ReceiveFailed, (await served.Closed.WaitAsync(Limit)).Kind);
        }
    }

    /// <summary>Returns the provider. Skips the test if that is the system's provider, and the system lacks TLS 1.3.</summary>
    internal static CryptoProvider Supported(CryptoProvider provider)
    {
        Assert.SkipWhen(provider == CryptoProvider.System && !SystemTls.IsSupported, "this system has no TLS 1.3");
        return provider;
    }

    private static async Task SayAsync(Echo.Client echo, int size)
    {
        var text = new Random(size).GetHexString(size);
        using var answer = echo.Say(text, Limit);
        Assert.Equal(text, (await answer).Text.ToString());
    }

    private async Task<Line> DialAsync()
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        await socket.ConnectAsync(_listener.EndPoint, Limit);
        return new Line(socket);
    }

    private async Task<(RpcConnection Served, RpcConnection Calling)> OpenAsync(Stream? stream)
    {
        using var server = new TlsSecurity(_server, "ww", TimeProvider.System);
        using var client = new TlsSecurity(_client, "ww", TimeProvider.System);
        var accepting = AcceptAsync(server);
        var dialled = stream is null
            ? await client.ConnectAsync(_listener.EndPoint, _server.Peer, Limit)
            : await client.ConnectAsync(stream, "a relay", _server.Peer, Limit);
        using var echo = Capability.Serve(new EchoServer());
        return (
            RpcConnection.Start((await accepting).Connection!.Transport, RpcOptions.Default with { Bootstrap = echo }),
            RpcConnection.Start(dialled.Transport)
        );
    }

    private ITlsProvider ProviderOf(X509Certificate2 certificate)
    {
        if (serving == CryptoProvider.System)
        {
            return new SystemTls(certificate);
        }

        using var own = certificate;
        using var key = own.GetECDsaPrivateKey()!;
        return new ManagedTls(own.RawData, P256Provider.For(serving).ReadPem(key.ExportPkcs8PrivateKeyPem()));
    }

    private X509Certificate2 Flawed(string flaw)
    {
        var now = DateTimeOffset.UtcNow;
        if (flaw is "expired" or "early")
        {
            return flaw == "expired"
                ? PeerCertificate.Create(_server, now.AddDays(-2), now.AddDays(-1))
                : PeerCertificate.Create(_server, now.AddDays(1), now.AddDays(2));
        }

        using var own = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=ww", own, HashAlgorithmName.SHA256);
        if (flaw == "stolen")
        {
            using var victim = PeerCertificate.Create(_server, now.AddDays(-1), now.AddDays(1));
            request.CertificateExtensions.Add(victim.Extensions[0]);
        }

        return request.CreateSelfSigned(now.AddDays(-1), now.AddDays(1));
    }

    private async Task<(Outcome Accepted, Outcome Dialled)> MeetAsync(TlsSecurity server, TlsSecurity client, PeerId expected)
    {
        var accepting = AcceptAsync(server);
        var dialled = await OutcomeAsync(client.ConnectAsync(_listener.EndPoint, expected, Limit));
        return (await accepting, dialled);
    }

    private async Task<Outcome> AcceptAsync(TlsSecurity server) =>
        await OutcomeAsync(server.AcceptAsync(await _listener.AcceptAsync(Limit), Limit));

    private async Task<Outcome> AcceptAsync(TlsSecurity server, SslClientAuthenticationOptions options)
    {
        var accepting = AcceptAsync(server);
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(_listener.EndPoint, Limit);
        await using var stream = new SslStream(new NetworkStream(socket));
        try
        {
            await stream.AuthenticateAsClientAsync(options, Limit);
        }
        catch (Exception failure) when (failure is AuthenticationException or IOException)
        {
            // Only the server's refusal matters.
        }

        return await accepting;
    }

    private static async Task<Outcome> OutcomeAsync(Task<PeerConnection> connection)
    {
        try
        {
            return new Outcome(await connection, null);
        }
        catch (HandshakeException refused)
        {
            return new Outcome(null, refused.Message);
        }
    }

    private sealed record Outcome(PeerConnection? Connection, string? Refusal);

    private sealed class EchoServer : Echo.IServer
    {
        public ValueTask SayAsync(CallContext<Echo.SayParams.Reader, Echo.SayResults.Builder> call)
        {
            call.Results.SetText(call.Params.Text.ToString());
            return default;
        }
    }

    /// <summary>Can change the last bit of each write.</summary>
    private sealed class Line(Socket socket) : NetworkStream(socket, ownsSocket: true)
    {
        public bool IsNoisy { get; set; }

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
            base.WriteAsync(IsNoisy ? (byte[])[.. buffer.Span[..^1], (byte)(buffer.Span[^1] ^ 1)] : buffer, cancellationToken);
    }

    public sealed class BothSystem() : TlsTests(CryptoProvider.System, CryptoProvider.System);

    public sealed class BothManaged() : TlsTests(CryptoProvider.Managed, CryptoProvider.Managed);

    public sealed class ManagedServer() : TlsTests(CryptoProvider.Managed, CryptoProvider.System);

    public sealed class ManagedClient() : TlsTests(CryptoProvider.System, CryptoProvider.Managed);
}
