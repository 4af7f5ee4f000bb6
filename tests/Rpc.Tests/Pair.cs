using System.Net;
using System.Net.Sockets;
using Wetware.Rpc.Transport;

namespace Wetware.Rpc.Tests;

/// <summary>Two connections to each other.</summary>
internal sealed class Pair : IAsyncDisposable
{
    private Pair(RpcConnection client, RpcConnection server)
    {
        Client = client;
        Server = server;
    }

    public RpcConnection Client { get; }

    public RpcConnection Server { get; }

    public static Pair InMemory(ICapabilityServer server, RpcOptions? clientOptions = null, RpcOptions? serverOptions = null)
    {
        var (one, other) = Transports.InMemory();
        return Over(one, other, server, clientOptions, serverOptions);
    }

    public static async Task<Pair> SocketAsync(
        ICapabilityServer server,
        EndPoint endPoint,
        ReceiveThreads? threads = null,
        RpcOptions? serving = null
    )
    {
        using var listener = RpcListener.Listen(endPoint);
        var accepting = listener.AcceptAsync();
        var client = await Transports.ConnectAsync(listener.EndPoint);
        return Over(client, Transports.FromSocket(await accepting, threads ?? ReceiveThreads.Unowned), server, null, serving);
    }

    public static async Task<Pair> TlsAsync(ICapabilityServer server, Receiver receiver = Receiver.Thread, CallPace? pace = null)
    {
        using var listener = RpcListener.Listen(new IPEndPoint(IPAddress.Loopback, 0));
        var connecting = Transports.ConnectTlsAsync(listener.EndPoint, Certificates.Client());
        var accepted = await SecureAsync(await listener.AcceptAsync(), receiver);
        return Over(await connecting, accepted, server, OptionsFor(receiver), OptionsFor(receiver) with { Pace = pace });
    }

    public static RpcOptions OptionsFor(Receiver receiver) => new() { ReceiveThreadsMax = receiver == Receiver.Thread ? int.MaxValue : 0 };

    public static Task<FrameTransport> SecureAsync(Socket accepted, Receiver receiver, CancellationToken stop = default) =>
        Transports.SecureAsync(
            receiver == Receiver.Pool
                ? new PolledSocket(accepted, ReceiveThreads.Unowned)
                : StreamSocket.For(accepted, ReceiveThreads.Unowned),
            tls => tls.AuthenticateAsServerAsync(Certificates.Server(), stop),
            established: null,
            stop
        );

    public async ValueTask DisposeAsync()
    {
        await Client.DisposeAsync();
        await Server.DisposeAsync();
    }

    private static Pair Over(
        FrameTransport one,
        FrameTransport other,
        ICapabilityServer server,
        RpcOptions? clientOptions,
        RpcOptions? serverOptions
    )
    {
        using var bootstrap = Capability.Serve(server);
        var serving = RpcConnection.Start(other, (serverOptions ?? RpcOptions.Default) with { Bootstrap = bootstrap });
        return new Pair(RpcConnection.Start(one, clientOptions), serving);
    }
}
