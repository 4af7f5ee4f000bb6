using System.Net;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Rpc;

namespace Wetware.Bench.Rpc.GrpcRival;

/// <summary>Wetware's RPC with the default options. Its TLS is mutual, as between nodes.</summary>
internal sealed class OwnCaller(RpcConnection connection, IDisposable[] keys) : ICaller
{
    private const string Namespace = "bench";

    private readonly Rpc.Generated.Bench.Client _bench = connection.Bootstrap<Rpc.Generated.Bench.Client>();

    /// <summary>Prints its port, and serves one connection until its end.</summary>
    public static async Task ServeAsync(bool hasTls)
    {
        using var key = PeerKey.Create();
        using var security = Dialer.NewSecurity(key, Namespace, !hasTls);
        using var listener = RpcListener.Listen(new IPEndPoint(IPAddress.Loopback, 0));
        using var bench = Capability.Serve(new BenchServer());
        Console.WriteLine(((IPEndPoint)listener.EndPoint).Port);
        var peer = await security.AcceptAsync(await listener.AcceptAsync(), CancellationToken.None);
        await using var served = RpcConnection.Start(peer.Transport, RpcOptions.Default with { Bootstrap = bench });
        await served.Closed;
    }

    public static async Task<ICaller> ConnectAsync(int port, bool hasTls, CancellationToken stop)
    {
        var key = PeerKey.Create();
        var security = Dialer.NewSecurity(key, Namespace, !hasTls);
        var peer = await security.ConnectAsync(new IPEndPoint(IPAddress.Loopback, port), PeerId.None, stop);
        return new OwnCaller(RpcConnection.Start(peer.Transport, RpcOptions.Default), [security, key]);
    }

    public async ValueTask EchoAsync(byte[] data)
    {
        using var answer = _bench.Echo(data);
        ICaller.Expect((await answer).Data.Span.SequenceEqual(data));
    }

    public async ValueTask StreamAsync(byte[] piece, int count)
    {
        for (var i = 0; i < count; i++)
        {
            await _bench.WriteAsync(piece);
        }

        using var done = _bench.Done();
        ICaller.Expect((await done).Bytes == (ulong)count * (ulong)piece.Length);
    }

    public async ValueTask ChainAsync()
    {
        using var one = _bench.Next();
        using var two = one.Pipeline.Node.Next();
        using var pong = two.Pipeline.Node.Ping(2);
        ICaller.Expect((await pong).X == 2);
    }

    public async ValueTask DisposeAsync()
    {
        _bench.Dispose();
        await connection.DisposeAsync();
        Array.ForEach(keys, static key => key.Dispose());
    }
}
