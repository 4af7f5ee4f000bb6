using Wetware.Core.Threading;
using Wetware.Rpc;

namespace Wetware.Hosting;

/// <summary>Creates clients of one server, which share a connection. Safe for concurrent use.</summary>
/// <typeparam name="TClient">The generated client of the server's bootstrap interface.</typeparam>
/// <param name="address">
/// The server's address: <c>tcp://host:port</c>, <c>tls://host:port</c>, <c>unix:///path</c>, <c>pipe:///name</c> for a named pipe of the
/// current user, and <c>ws://</c> or <c>wss://</c> for a WebSocket.
/// </param>
/// <param name="options">The options.</param>
public sealed class CapnpClientFactory<TClient>(Uri address, CapnpClientOptions options) : IDisposable
    where TClient : struct, ICapabilityClient<TClient>
{
    private readonly Lock _gate = new();
    private readonly ConnectionGroup _connections = new();
    private readonly CancellationTokenSource _stop = new();
    private Task<RpcConnection>? _connecting;
    private Capability? _bootstrap;
    private bool _isDisposed;

    /// <summary>
    /// Returns a client at once, and connects in the background if there is no open connection. Dispose the client after its unit of work.
    /// When the connection ends, the client's calls fail. A failed call is never retried, because the server may have executed it.
    /// </summary>
    public TClient CreateClient()
    {
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            if (_connecting is null or { IsFaulted: true } or { IsCompletedSuccessfully: true, Result.CloseReason: not null })
            {
                _bootstrap?.Dispose();
                _connecting = Task.Run(ConnectAsync);
                _bootstrap = Capability.FromTask(BootstrapAsync(_connecting));
            }

            return TClient.From(options.Intercept(_bootstrap!.AddRef()));
        }
    }

    /// <summary>Closes the connection. Calls in progress fail as disconnected.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
        }

        _bootstrap?.Dispose();
        _connections.Dispose();
        _stop.Cancel();
    }

    private static async Task<Capability> BootstrapAsync(Task<RpcConnection> connecting) =>
        (await connecting.ConfigureAwait(false)).Bootstrap();

    private async Task<RpcConnection> ConnectAsync()
    {
        using var limit = _stop.Token.WithTimeout(options.ConnectTimeout);
        try
        {
            return _connections.Start(await options.Connect(address, limit.Token).ConfigureAwait(false), options.Connection);
        }
        catch (Exception failure)
        {
            var shown = address.GetComponents(UriComponents.SchemeAndServer | UriComponents.Path, UriFormat.UriEscaped);
            var reason =
                _stop.IsCancellationRequested ? "the factory was disposed"
                : limit.IsCancellationRequested ? $"no answer within {options.ConnectTimeout.TotalSeconds:0.###} s"
                : failure.Message;
            throw new RpcException(RpcErrorType.Disconnected, $"cannot connect to {shown}: {reason}", null, failure);
        }
    }
}
