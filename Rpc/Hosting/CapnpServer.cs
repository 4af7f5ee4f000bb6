using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Wetware.Core.Files;
using Wetware.Core.Threading;
using Wetware.Rpc;
using Wetware.Rpc.Transport;

namespace Wetware.Hosting;

/// <summary>Accepts and serves the connections of a host. It drains them before Kestrel and other services stop.</summary>
internal sealed class CapnpServer(Type type, IServiceScopeFactory scopes, IOptions<CapnpServerOptions> options, ILogger<CapnpServer> logger)
    : IHostedLifecycleService,
        IDisposable
{
    private readonly CapnpServerOptions _options = options.Value;
    private readonly ConnectionGroup _connections = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly List<Task> _accepting = [];
    private int _open;

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken)
    {
        foreach (var address in _options.Listen)
        {
            try
            {
                _accepting.Add(Listen(address));
            }
            catch (Exception failure) when (failure is SocketException or IOException)
            {
                throw new IOException($"cannot listen on {address}: {failure.Message}", failure);
            }
        }

        return Task.CompletedTask;
    }

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken) =>
        Task.WhenAll([_stop.CancelAsync(), .. _accepting, _connections.DrainAsync(cancellationToken)]);

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    // The DI container calls this twice, because the server is registered both as a singleton and as a hosted service.
    public void Dispose()
    {
        _stop.Cancel();
        _connections.Dispose();
    }

    /// <summary>Serves a connection until it ends. Logs its failures.</summary>
    public async Task ServeAsync(FrameTransport transport)
    {
        RpcConnection? connection = null;
        try
        {
            if (Interlocked.Increment(ref _open) > _options.ConnectionsMax)
            {
                Log.Refused(logger, transport.Peer, _options.ConnectionsMax);
                return;
            }

            var scope = scopes.CreateAsyncScope();
            await using var owned = scope.ConfigureAwait(false);
            var server = new Borrowed((ICapabilityServer)scope.ServiceProvider.GetRequiredService(type));
            using var bootstrap = _options.Intercept(Capability.Serve(server));
            var report = _options.Connection.OnError ?? ((id, failure) => Log.HandlerFailed(logger, transport.Peer, id, failure));
            connection = _connections.Start(transport, _options.Connection with { Bootstrap = bootstrap, OnError = report });
            var reason = await connection.Closed.ConfigureAwait(false);
            var level = reason.Kind is CloseKind.Local or CloseKind.PeerClosed ? LogLevel.Debug : LogLevel.Information;
            Log.Closed(logger, level, transport.Peer, reason.Text);
            await connection.WhenHandledAsync().ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            Log.ServeFailed(logger, transport.Peer, failure);
        }
        finally
        {
            Interlocked.Decrement(ref _open);
            await (connection ?? Refuse(transport)).DisposeAsync().ConfigureAwait(false);
        }
    }

    // A transport can only be closed through a connection, so start one. Its bootstrap capability fails every call as disconnected. So the
    // client gets the same type of error whether its call is answered or the connection closes first.
    private static RpcConnection Refuse(FrameTransport transport)
    {
        using var refusal = Capability.Broken(new RpcException(RpcErrorType.Disconnected, "the server refused the connection"));
        return RpcConnection.Start(transport, RpcOptions.Default with { Bootstrap = refusal });
    }

    private Task Listen(Uri address)
    {
        if (address.Scheme == "pipe")
        {
            return ListenOnPipe(address);
        }

        var listener = RpcListener.Listen(
            (address.Scheme is "tcp" or "unix" ? RpcAddress.ToEndPoint(address) : null) switch
            {
                null => throw new InvalidOperationException($"cannot listen on {address}: use tcp, unix or pipe, or Kestrel"),
                DnsEndPoint { Host: "localhost" } local => new IPEndPoint(IPAddress.Loopback, local.Port),
                DnsEndPoint => throw new InvalidOperationException($"cannot listen on {address}: use an IP address"),
                var endPoint => endPoint,
            }
        );
        Log.Listening(logger, listener.EndPoint);
        return AcceptSocketsAsync(listener);
    }

    private async Task AcceptSocketsAsync(RpcListener listener)
    {
        using (listener)
        {
            await AcceptAllAsync(async () => Transports.FromSocket(await listener.AcceptAsync(_stop.Token).ConfigureAwait(false)))
                .ConfigureAwait(false);
        }
    }

    // The lock file makes a second server on the same pipe name fail. Otherwise it would silently take the name from the first.
    private Task ListenOnPipe(Uri address)
    {
        var path = Path.Combine(Path.GetTempPath(), $"capnp-pipe-{Uri.EscapeDataString(address.LocalPath.TrimStart('/'))}.lock");
        var held = File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.None, FileOptions.DeleteOnClose);
        Guard.Unowned.Register(FileLock.Take(held, path).Dispose, _stop.Token);
        Log.Listening(logger, address);
        return AcceptPipesAsync(address, RpcAddress.AcceptPipeAsync(address, _stop.Token));
    }

    // Create the next instance of the pipe before handing over the accepted one, so that the pipe never ceases to exist.
    private Task AcceptPipesAsync(Uri address, Task<FrameTransport>? pending) =>
        AcceptAllAsync(async () =>
        {
            (var current, pending) = (pending ?? RpcAddress.AcceptPipeAsync(address, _stop.Token), null);
            var transport = await current.ConfigureAwait(false);
            pending = RpcAddress.AcceptPipeAsync(address, _stop.Token);
            return transport;
        });

    private async Task AcceptAllAsync(Func<Task<FrameTransport>> accept)
    {
        var retry = new Retry(TimeSpan.FromMilliseconds(Limits.AcceptPauseMilliseconds));
        while (true)
        {
            try
            {
                _ = ServeAsync(await accept().ConfigureAwait(false));
            }
            catch (Exception) when (_stop.IsCancellationRequested)
            {
                return;
            }
            catch (Exception failure)
            {
                Log.AcceptFailed(logger, failure.Message);
                await retry.DelayAsync(_stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    /// <summary>
    /// Wraps a server to hide that it is disposable. The DI container must dispose it, not the release of its last reference.
    /// </summary>
    private sealed class Borrowed(ICapabilityServer server) : ICapabilityServer
    {
        public ValueTask DispatchAsync(ulong interfaceId, ushort methodId, CallContext call) =>
            server.DispatchAsync(interfaceId, methodId, call);
    }
}
