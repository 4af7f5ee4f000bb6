using System.Diagnostics;
using System.Net;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Rpc;

namespace Wetware.Bench.Rpc;

/// <summary>A connected server and client, which can also open further connections to time the handshake.</summary>
internal sealed class SecurePair : IAsyncDisposable
{
    private readonly PeerKey _serverKey;
    private readonly PeerKey _clientKey;
    private readonly IConnectionSecurity _server;
    private readonly IConnectionSecurity _client;
    private readonly RpcListener _listener = RpcListener.Listen(new IPEndPoint(IPAddress.Loopback, 0));
    private readonly Capability _bootstrap;
    private readonly RpcOptions _options;
    private readonly bool _isInsecure;
    private RpcConnection _serving = null!;
    private RpcConnection _calling = null!;

    private SecurePair(bool isInsecure, RpcOptions options, Func<BenchServer, ICapabilityServer> wrap, CryptoProvider provider)
    {
        (_serverKey, _clientKey) = (PeerKey.Create(KeyKind.Ecdsa, provider), PeerKey.Create(KeyKind.Ecdsa, provider));
        (_isInsecure, _options) = (isInsecure, options);
        _bootstrap = Capability.Serve(wrap(new BenchServer()));
        _server = Dialer.NewSecurity(_serverKey, "bench", isInsecure);
        _client = Dialer.NewSecurity(_clientKey, "bench", isInsecure);
    }

    public Generated.Bench.Client Bench { get; private set; }

    /// <summary>Connects a server and a client.</summary>
    /// <param name="isInsecure">Whether the connection is plain TCP.</param>
    /// <param name="options">The options of the server; <c>RpcOptions.Inline</c> if null.</param>
    /// <param name="wrap">Wraps the server; null for none.</param>
    /// <param name="provider">The cryptography provider of both sides.</param>
    public static async Task<SecurePair> ConnectAsync(
        bool isInsecure,
        RpcOptions? options = null,
        Func<BenchServer, ICapabilityServer>? wrap = null,
        CryptoProvider provider = CryptoProvider.Auto
    )
    {
        var pair = new SecurePair(isInsecure, options ?? RpcOptions.Inline, wrap ?? (static server => server), provider);
        (pair._serving, pair._calling) = await pair.OpenAsync();
        pair.Bench = pair._calling.Bootstrap<Generated.Bench.Client>();
        return pair;
    }

    /// <summary>Opens a connection, makes one call, and closes it.</summary>
    /// <returns>The time until the answer.</returns>
    public async Task<TimeSpan> ConnectOnceAsync()
    {
        var started = Stopwatch.GetTimestamp();
        var (serving, calling) = await OpenAsync();
        using (var bench = calling.Bootstrap<Generated.Bench.Client>())
        {
            using var answer = bench.Ping(7);
            Invariant.Check((await answer).X == 7);
        }

        var elapsed = Stopwatch.GetElapsedTime(started);
        await calling.DisposeAsync();
        await serving.DisposeAsync();
        return elapsed;
    }

    public async ValueTask DisposeAsync()
    {
        Bench.Dispose();
        await _calling.DisposeAsync();
        await _serving.DisposeAsync();
        _listener.Dispose();
        _bootstrap.Dispose();
        _server.Dispose();
        _client.Dispose();
        _serverKey.Dispose();
        _clientKey.Dispose();
    }

    private async Task<(RpcConnection Serving, RpcConnection Calling)> OpenAsync()
    {
        var accepting = AcceptAsync();
        var secured = await _client.ConnectAsync(_listener.EndPoint, _isInsecure ? PeerId.None : _serverKey.Peer, CancellationToken.None);
        return (
            RpcConnection.Start((await accepting).Transport, _options with { Bootstrap = _bootstrap }),
            RpcConnection.Start(secured.Transport, RpcOptions.Inline)
        );
    }

    private async Task<PeerConnection> AcceptAsync() => await _server.AcceptAsync(await _listener.AcceptAsync(), CancellationToken.None);
}
