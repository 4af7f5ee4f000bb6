using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Wetware.Host.Net;

namespace Wetware.Cli.Http;

/// <summary>
/// Accepts connections by the rules of the node's own port. A connection is a stranger unless it serves an admitted request. New ones push
/// out the oldest strangers, and wait while file descriptors are scarce.
/// </summary>
internal sealed class HttpConnections(SocketTransportFactory sockets) : IConnectionListenerFactory
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(100);
    private readonly Strangers _strangers = new(HttpLimits.StrangersPerAddressMax, Math.Min(HttpLimits.StrangersMax, Descriptors.Max / 16));

    public async ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default) =>
        new Listener(await sockets.BindAsync(endpoint, cancellationToken), _strangers);

    /// <summary>Serves a connection until it ends or is pushed out.</summary>
    public async Task ServeAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        using var stranger = new Stranger(((IPEndPoint)connection.RemoteEndPoint!).Address, TimeProvider.System, CancellationToken.None);
        await using var dismissal = stranger.Token.Register(connection.Abort);
        connection.Features.Set(stranger);
        _strangers.Add(stranger);
        try
        {
            await next(connection);
        }
        finally
        {
            _strangers.Remove(stranger);
        }
    }

    /// <summary>Keeps the connection of an admitted request until its response is complete.</summary>
    public void Keep(HttpContext context)
    {
        var stranger = context.Features.Get<Stranger>()!;
        _strangers.Remove(stranger);
        context.Response.OnCompleted(() =>
        {
            _strangers.Add(stranger);
            return Task.CompletedTask;
        });
    }

    private sealed class Listener(IConnectionListener inner, Strangers strangers) : IConnectionListener
    {
        private volatile bool _isUnbound;

        public EndPoint EndPoint => inner.EndPoint;

        public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default)
        {
            while (!_isUnbound && Descriptors.AreScarce(Descriptors.Reserve * 3 / 4))
            {
                strangers.DismissOlderThan(TimeSpan.FromSeconds(Host.Net.Limits.StrangerSecondsScarce));
                await Task.Delay(s_pause, cancellationToken);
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
