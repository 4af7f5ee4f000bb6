using System.Net;
using System.Net.Sockets;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Rpc;

namespace Wetware.Host.Tests.Net;

/// <summary>A resumed TLS session proves and refuses what a full handshake does.</summary>
public sealed class ResumptionTests : IDisposable
{
    private readonly Side _server = new();
    private readonly Side _client = new();
    private bool _wasResumed;

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _server.Dispose();
        _client.Dispose();
    }

    [Fact]
    public async Task A_second_connection_is_resumed_with_the_same_peers_and_binding()
    {
        var first = await MeetAsync(_server, _client);
        Assert.False(_wasResumed);
        Assert.Equal(first, await MeetAsync(_server, _client));
        Assert.True(_wasResumed);
    }

    [Fact]
    public async Task A_session_is_not_resumed_by_another_client_of_the_process_or_another_server_at_the_address()
    {
        using var other = new Side();
        var first = await MeetAsync(_server, _client);
        Assert.NotEqual(first, await MeetAsync(_server, other));
        Assert.False(_wasResumed);
        Assert.NotEqual(first, await MeetAsync(other, _client));
        Assert.False(_wasResumed);
    }

    [Theory]
    [InlineData(true, "revoked")]
    [InlineData(false, "revoked")]
    [InlineData(true, "expired")]
    [InlineData(false, "expired")]
    [InlineData(false, "it is peer")]
    public async Task Each_side_judges_the_other_again(bool isServer, string reason)
    {
        await MeetAsync(_server, _client);
        (isServer ? _server : _client).Change = reason;
        var expected = reason == "it is peer" ? _client.Key.Peer : _server.Key.Peer;
        var refusal = await Assert.ThrowsAsync<HandshakeException>(() => MeetAsync(_server, _client, expected));
        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
        Assert.True(_wasResumed);
    }

    private async Task<ChannelBinding> MeetAsync(Side server, Side client, PeerId? expected = null)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "other systems have their own rules for resumption");
        using var listener = RpcListener.Listen(new IPEndPoint(IPAddress.Loopback, 0));
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(listener.EndPoint, Limit);
        _wasResumed = false;
        var accepting = server.Security.AcceptAsync(await listener.AcceptAsync(Limit), Limit);
        var dialled = await client.Security.ConnectAsync(new Tap(socket, this), "the address", expected ?? server.Key.Peer, Limit);
        var accepted = await accepting;
        Assert.Equal((server.Key.Peer, client.Key.Peer, accepted.Binding), (dialled.Peer, accepted.Peer, dialled.Binding));

        // The ticket arrives before the end of the stream.
        await using var calling = RpcConnection.Start(dialled.Transport);
        await RpcConnection.Start(accepted.Transport).DisposeAsync();
        await calling.Closed.WaitAsync(Limit);
        return dialled.Binding;
    }

    /// <summary>A peer with its own clock and admission.</summary>
    private sealed class Side : TimeProvider, IAdmission, IDisposable
    {
        public Side() => Security = new TlsSecurity(Key, "ww", this, this);

        public PeerKey Key { get; } = PeerKey.Create(KeyKind.Ecdsa, TlsTests.Supported(CryptoProvider.System));

        public TlsSecurity Security { get; }

        public string? Change { get; set; }

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddYears(Change == "expired" ? 11 : 0);

        public string? Refuse(in PeerId peer, ReadOnlySpan<byte> certificate, bool asNode) => Change == "revoked" ? Change : null;

        public void Dispose()
        {
            Security.Dispose();
            Key.Dispose();
        }
    }

    /// <summary>Looks for the extension pre_shared_key in the server's hello (RFC 8446, 4.2.11).</summary>
    private sealed class Tap(Socket socket, ResumptionTests test) : NetworkStream(socket)
    {
        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            var count = await base.ReadAsync(buffer, cancellationToken);
            test._wasResumed |= buffer.Span[..count].IndexOf((ReadOnlySpan<byte>)[0, 41, 0, 2, 0, 0]) >= 0;
            return count;
        }
    }
}
