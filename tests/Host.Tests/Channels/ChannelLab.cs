using System.Text;
using Wetware.Capnp;
using Wetware.Client;
using Wetware.Host.Services.Channels;
using Wetware.Protocol.Wire;
using Wetware.Rpc;
using Wetware.Rpc.Transport;

namespace Wetware.Host.Tests.Channels;

/// <summary>The channels of a node, and connections in memory to them.</summary>
public abstract class ChannelLab : IAsyncDisposable
{
    protected static TimeSpan Patience { get; } = TimeSpan.FromSeconds(30);
    private protected ChannelHub Hub { get; } = new();
    private readonly List<IAsyncDisposable> _connections = [];
    private readonly List<IDisposable> _references = [];

    protected static CancellationToken Limit => TestContext.Current.CancellationToken;

    public async ValueTask DisposeAsync()
    {
        _references.ForEach(reference => reference.Dispose());
        foreach (var connection in Enumerable.Reverse(_connections))
        {
            await connection.DisposeAsync();
        }

        _connections.Clear();
        GC.SuppressFinalize(this);
    }

    private protected static byte[] Text(string text) => Encoding.UTF8.GetBytes(text);

    private protected static async Task<string> NextAsync(RemoteChannel channel)
    {
        using var item = await channel.ReceiveAsync(Limit).WaitAsync(Patience, Limit);
        return Encoding.UTF8.GetString(item.Data.Span);
    }

    private protected static PointerReader Pointer(Action<PointerBuilder> write)
    {
        var message = new MessageBuilder();
        write(message.Root);
        return message.AsReader();
    }

    private protected static HeldValue Value(string text) => HeldValue.From(Pointer(root => root.SetData(Text(text))));

    private protected static string Read(HeldValue value)
    {
        using var message = new MessageBuilder();
        value.Write(message.Root);
        return Encoding.UTF8.GetString(message.AsReader().GetData().Span);
    }

    private protected static async Task UntilAsync(Func<bool> holds)
    {
        using var limit = new CancellationTokenSource(Patience);
        while (!holds())
        {
            limit.Token.ThrowIfCancellationRequested();
            await Task.Yield();
        }
    }

    /// <summary>A channel with two ends, each over its own connection.</summary>
    private protected (LiveChannel Live, RemoteChannel Sender, RemoteChannel Receiver) Make(int items, ulong bytes = 0)
    {
        var live = Hub.Make((uint)items, bytes);
        var (_, sender) = Connect(live);
        var (_, receiver) = Connect(live);
        return (live, sender, receiver);
    }

    private protected (RpcConnection Connection, RemoteChannel Channel) Connect(LiveChannel live)
    {
        var (here, there) = Transports.InMemory();
        using var served = Chan.Client<PointerReader, PointerBuilder>.Serve(new ChanServer(live));
        _connections.Add(RpcConnection.Start(there, RpcOptions.Inline with { Bootstrap = served.Capability }));
        var connection = RpcConnection.Start(here);
        _connections.Add(connection);
        var channel = new RemoteChannel(connection.Bootstrap<Chan.Client<PointerReader, PointerBuilder>>());
        _references.Add(channel);
        return (connection, channel);
    }
}
