using Wetware.Core;
using Wetware.Rpc.Transport;

namespace Wetware.Rpc;

/// <summary>Connections that end together, such as those of a server. Safe for concurrent use.</summary>
internal sealed class ConnectionGroup : IDisposable
{
    private readonly Lock _gate = new();
    private readonly HashSet<RpcConnection> _open = [];
    private bool _isClosed;

    /// <summary>
    /// Starts a connection, which owns the transport. If the group is draining or disposed, the connection closes at once.
    /// </summary>
    public RpcConnection Start(FrameTransport transport, RpcOptions options)
    {
        lock (_gate)
        {
            if (!_isClosed)
            {
                var connection = RpcConnection.Start(transport, options);
                Invariant.Check(_open.Add(connection));
                _ = ForgetAsync(connection);
                return connection;
            }
        }

        var late = RpcConnection.Start(transport);
        late.Dispose();
        return late;
    }

    /// <summary>Drains all connections, as <see cref="RpcConnection.DrainAsync"/> does.</summary>
    /// <param name="cancellationToken">
    /// The deadline. When it is canceled, the remaining connections are closed, and the task completes without an exception.
    /// </param>
    public Task DrainAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(Array.ConvertAll(Close(), connection => connection.DrainAsync(cancellationToken)));

    /// <summary>Closes all connections. Calls in progress fail as disconnected.</summary>
    public void Dispose() => Array.ForEach(Close(), static connection => connection.Dispose());

    private RpcConnection[] Close()
    {
        lock (_gate)
        {
            _isClosed = true;
            return [.. _open];
        }
    }

    private async Task ForgetAsync(RpcConnection connection)
    {
        await connection.Closed.ConfigureAwait(false);
        lock (_gate)
        {
            Invariant.Check(_open.Remove(connection));
        }
    }
}
