using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Wetware.AspNetCore.Requests;
using Wetware.Host.Platform.Net;

namespace Wetware.Cli.Http;

/// <summary>
/// Accepts HTTP connections by the same rules as the node's RPC port. A connection counts as unauthenticated until it serves an
/// authorized request. New connections push out the oldest unauthenticated ones, and wait while file descriptors are scarce.
/// </summary>
internal sealed class HttpConnections(SocketTransportFactory sockets) : IConnectionListenerFactory
{
    private readonly UnauthenticatedConnections _strangers = new(
        PortLimits.StrangersPerAddressMax,
        Math.Min(PortLimits.StrangersMax, Descriptors.Max / 16)
    );
    private readonly UnauthenticatedConnections _idle = new(int.MaxValue, Math.Min(PortLimits.IdleMax, Descriptors.Max / 8));

    public async ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default) =>
        new Listener(await sockets.BindAsync(endpoint, cancellationToken), this);

    /// <summary>Serves a connection until it ends or is pushed out.</summary>
    public async Task ServeAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        using var stranger = new UnauthenticatedConnection(
            ((IPEndPoint)connection.RemoteEndPoint!).Address,
            TimeProvider.System,
            CancellationToken.None
        );
        await using var dismissal = stranger.Token.Register(connection.Abort);
        connection.Features.Set<IKeepConnectionFeature>(new KeptConnection(this, stranger));
        _strangers.Add(stranger);
        try
        {
            await next(connection);
        }
        finally
        {
            _strangers.Remove(stranger);
            _idle.Remove(stranger);
        }
    }

    private sealed class KeptConnection(HttpConnections all, UnauthenticatedConnection connection) : IKeepConnectionFeature
    {
        public void Keep(HttpResponse response)
        {
            all._strangers.Remove(connection);
            all._idle.Remove(connection);
            response.OnCompleted(static self => ((KeptConnection)self).RestAsync(), this);
        }

        private Task RestAsync()
        {
            all._idle.Add(connection);
            return Task.CompletedTask;
        }
    }

    private sealed class Listener(IConnectionListener inner, HttpConnections all) : IConnectionListener
    {
        private volatile bool _isUnbound;

        public EndPoint EndPoint => inner.EndPoint;

        public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default)
        {
            for (var retry = Descriptors.NewRetry(); !_isUnbound && Descriptors.AreScarce(Descriptors.Reserve * 3 / 4); )
            {
                var age = TimeSpan.FromSeconds(Host.Platform.Net.Limits.StrangerSecondsScarce);
                all._strangers.DismissOlderThan(age);
                all._idle.DismissOlderThan(age);
                await retry.DelayAsync(cancellationToken);
            }

            return await inner.AcceptAsync(cancellationToken);
        }

        public ValueTask UnbindAsync(CancellationToken cancellationToken = default)
        {
            _isUnbound = true;
            return inner.UnbindAsync(cancellationToken);
        }

        public ValueTask DisposeAsync() => inner.DisposeAsync();
    }
}
