using System.Net.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Wetware.AspNetCore;
using Wetware.AspNetCore.Dashboard;
using Wetware.AspNetCore.Requests;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host;
using Wetware.Host.Sessions;

namespace Wetware.Cli.Http;

/// <summary>The HTTP port of <c>ww start</c>: probes, metrics, a JSON API and the dashboard.</summary>
internal sealed class HttpServer : IAsyncDisposable
{
    private readonly Func<ValueTask> _stop;
    private readonly HttpsCertificate? _https;

    // No field or parameter has an ASP.NET Core type, so a node without an HTTP port never loads those assemblies.
    private HttpServer(string url, NodeTenure tenure, HttpsCertificate? https, Func<ValueTask> stop) =>
        (Url, Tenure, _https, _stop) = (url, tenure, https, stop);

    /// <summary>Its address, with the port that was chosen.</summary>
    public string Url { get; }

    /// <summary>Whether the dashboard asks for a token.</summary>
    public bool NeedsToken { get; private init; }

    /// <summary>The node that it serves.</summary>
    public NodeTenure Tenure { get; }

    /// <exception cref="CommandException">The address cannot be used.</exception>
    /// <exception cref="WetwareOptionsException">The certificate cannot be used.</exception>
    public static async Task<HttpServer> StartAsync(HttpSettings settings, ILoggerFactory logs, CancellationToken cancellationToken)
    {
        var https = settings.Certificate is { } file ? new HttpsCertificate(file, settings.Key) : null;
        var (app, tenure) = (Build(settings, https, logs), new NodeTenure());
        Map(app, settings, tenure, logs);
        try
        {
            await app.StartAsync(cancellationToken);
        }
        catch (Exception failure) when (failure is IOException or SocketException)
        {
            await app.DisposeAsync();
            throw new CommandException($"--http: cannot listen on {settings.EndPoint}: {failure.GetBaseException().Message}");
        }

        return new HttpServer(app.Urls.First(), tenure, https, async () =>
        {
            using var grace = new CancellationTokenSource(TimeSpan.FromSeconds(1));
            await app.StopAsync(grace.Token);
            await app.DisposeAsync();
        }) { NeedsToken = settings is { NeedsLogin: true, HasAnonymousDashboard: false } };
    }

    /// <inheritdoc cref="DashboardAddress.WithToken"/>
    public string LinkWithToken(WetwareRuntime node) => DashboardAddress.WithToken(Url, node);

    /// <summary>Reads the certificate again, for new connections.</summary>
    public void Reload(ILogger logger)
    {
        try
        {
            _https?.Reload();
        }
        catch (WetwareOptionsException failure)
        {
            Log.HttpsNotReloaded(logger, failure.Message);
        }
    }

    public ValueTask DisposeAsync() => _stop();

    private static void Map(WebApplication app, HttpSettings settings, NodeTenure tenure, ILoggerFactory logs)
    {
        var options = new WetwareEndpointOptions
        {
            Dashboard = true,
            Probes = true,
            AllowAnonymous = !settings.NeedsLogin,
            AllowAnonymousDashboard = settings.HasAnonymousDashboard,
            TrustedNetwork = settings.HasTrustedNetwork,
            Hosts = settings.Hosts,
        };
        var metrics = app.Services.GetRequiredService<PrometheusMetrics>();
        var (_, dashboard) = WetwareEndpoints.Map(
            app,
            options,
            () => tenure.Node is { } node ? new ServedNode(node, tenure.Ended) : null,
            logs,
            logCategories: ""
        );
        dashboard.Map(HttpMethods.Get, "/metrics", async (call, stop) =>
        {
            call.Require(ServiceNames.MemberAdmin, GrantText.Read);
            return Results.Text(await metrics.ScrapeAsync(stop), PrometheusText.MediaType);
        });
    }

    private static WebApplication Build(HttpSettings settings, HttpsCertificate? https, ILoggerFactory logs)
    {
        // Use the empty builder, because the default one reads configuration files and environment variables that could open other ports.
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions { ContentRootPath = AppContext.BaseDirectory });
        builder.Services.AddRoutingCore().AddSingleton<IHostLifetime, NoSignals>().AddSingleton<PrometheusMetrics>();
        // Log only errors, which indicate bugs. An unauthenticated client can cause any number of the other messages.
        builder.Logging.AddProvider(new Forwarded(logs)).SetMinimumLevel(LogLevel.None).AddFilter("Microsoft.AspNetCore", LogLevel.Error);
        builder.WebHost.UseKestrelCore().UseSockets(static sockets => sockets.MaxReadBufferSize = PortLimits.InputBytesMax);
        builder.Services.RemoveAll<IConnectionListenerFactory>().AddSingleton<SocketTransportFactory>().AddSingleton<HttpConnections>();
        builder.Services.AddSingleton<IConnectionListenerFactory>(static services => services.GetRequiredService<HttpConnections>());
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            kestrel.Limits.MaxRequestBodySize = PortLimits.InputBytesMax;
            kestrel.Limits.RequestHeadersTimeout = PortLimits.HeadersTimeout;
            kestrel.Limits.KeepAliveTimeout = PortLimits.IdleTimeout;
            kestrel.Listen(settings.EndPoint, listen =>
            {
                // Allow only HTTP/1. It has one request at a time per connection, so the limit on connections also limits requests.
                listen.Protocols = HttpProtocols.Http1;
                var connections = kestrel.ApplicationServices.GetRequiredService<HttpConnections>();
                listen.Use(next => connection => connections.ServeAsync(connection, next));
                if (https is not null)
                {
                    listen.UseHttps(new TlsHandshakeCallbackOptions { OnConnection = _ => ValueTask.FromResult(https.NewOptions()) });
                }
            });
        });
        return builder.Build();
    }

    /// <summary>
    /// A host lifetime that ignores signals. <c>ww start</c> handles them itself, and stops the node before the HTTP port.
    /// </summary>
    private sealed class NoSignals : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }

    /// <summary>
    /// Forwards the web server's log messages at a limited rate, so that a client which triggers a bug cannot fill the log.
    /// </summary>
    private sealed class Forwarded(ILoggerFactory logs) : ILoggerProvider, ILogger
    {
        private readonly ILogger _logger = logs.CreateLogger("Microsoft.AspNetCore");
        private readonly Host.Platform.Net.LogThrottle _throttle = new(linesAtOnce: 5, secondsEach: 60, TimeProvider.System);

        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => _logger.IsEnabled(logLevel);

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter
        )
        {
            if (_throttle.TryTake(out _))
            {
                _logger.Log(logLevel, eventId, state, exception, formatter);
            }
        }

        public void Dispose() { }
    }
}
