using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;
using Wetware.Rpc;
using Wetware.Rpc.Transport;

namespace Wetware.Hosting;

/// <summary>Adds Cap'n Proto servers and clients to a host.</summary>
public static class CapnpHosting
{
    /// <summary>
    /// Serves an object while the host runs. Each connection has a service scope and gets its own object, unless the type is registered
    /// with another lifetime. When the host stops, calls in progress get until the host's shutdown timeout to finish.
    /// </summary>
    /// <typeparam name="TServer">
    /// Implements a generated <c>IServer</c>. It is the bootstrap capability: the first object that each client gets.
    /// </typeparam>
    /// <exception cref="InvalidOperationException">The host has a server already.</exception>
    public static IServiceCollection AddCapnpServer<TServer>(this IServiceCollection services, Action<CapnpServerOptions>? configure = null)
        where TServer : class, ICapabilityServer
    {
        if (services.Any(service => service.ServiceType == typeof(CapnpServer)))
        {
            throw new InvalidOperationException("a host has one Cap'n Proto server; let its methods return the other objects");
        }

        services
            .AddOptions<CapnpServerOptions>()
            .Configure(options => configure?.Invoke(options))
            .Validate(options => options.ConnectionsMax > 0, "ConnectionsMax must be at least 1")
            .Validate(
                options => options.Connection.Validated() is { Memory: null, Pace: null },
                "a CallPace or a MemoryQuota cannot be shared by connections"
            );
        services.TryAddScoped<TServer>();
        services.AddSingleton(provider => ActivatorUtilities.CreateInstance<CapnpServer>(provider, typeof(TServer)));
        return services.AddHostedService<LeakLog>().AddHostedService(provider => provider.GetRequiredService<CapnpServer>());
    }

    /// <summary>Registers a <see cref="CapnpClientFactory{TClient}"/> for the server at an address, in a form that it lists.</summary>
    public static IServiceCollection AddCapnpClient<TClient>(
        this IServiceCollection services,
        Uri address,
        Action<CapnpClientOptions>? configure = null
    )
        where TClient : struct, ICapabilityClient<TClient>
    {
        var options = new CapnpClientOptions();
        configure?.Invoke(options);
        options.Connection.Validated();
        return services.AddHostedService<LeakLog>().AddSingleton(_ => new CapnpClientFactory<TClient>(address, options));
    }

    /// <summary>Passes the connections of a Kestrel end point to the server. To use TLS, call <c>UseHttps</c> before this method.</summary>
    public static IConnectionBuilder UseCapnp(this IConnectionBuilder builder)
    {
        var server = ServerOf(builder.ApplicationServices);
        return builder.Run(connection => server.ServeAsync(Transports.FromPipe(connection.Transport, $"{connection.RemoteEndPoint}")));
    }

    /// <summary>
    /// Passes the WebSockets at a path to the server. Conventions such as <c>RequireAuthorization</c> apply to them. A page of another web
    /// site is refused, unless the host's <see cref="WebSocketOptions.AllowedOrigins"/> list it.
    /// </summary>
    public static IEndpointConventionBuilder MapCapnp(this IEndpointRouteBuilder endpoints, string pattern)
    {
        var server = ServerOf(endpoints.ServiceProvider);

        // If there is a list, the middleware enforces it. Without one, it would admit every site, with the cookies of that site's visitor.
        var hasList = endpoints.ServiceProvider.GetRequiredService<IOptions<WebSocketOptions>>().Value.AllowedOrigins.Count > 0;
        var pipeline = endpoints.CreateApplicationBuilder().UseWebSockets();
        pipeline.Run(async context =>
        {
            if (!context.WebSockets.IsWebSocketRequest)
            {
                await RefuseAsync(context, StatusCodes.Status400BadRequest, "This path needs a WebSocket.").ConfigureAwait(false);
                return;
            }

            if (!hasList && IsFromAnotherSite(context.Request))
            {
                const string Reason = "Pages of other web sites are refused. To admit one, list it in AllowedOrigins with AddWebSockets.";
                await RefuseAsync(context, StatusCodes.Status403Forbidden, Reason).ConfigureAwait(false);
                return;
            }

            var socket = await context.WebSockets.AcceptWebSocketAsync().ConfigureAwait(false);
            await server.ServeAsync(Transports.FromWebSocket(socket, $"{context.Connection.RemoteIpAddress}")).ConfigureAwait(false);
        });
        return endpoints.Map(pattern, pipeline.Build());
    }

    /// <summary>Only browsers send an origin. Behind a proxy that ends TLS, a page with https sends a plain request.</summary>
    private static bool IsFromAnotherSite(HttpRequest request)
    {
        var origin = request.Headers.Origin.ToString();
        return origin.Length > 0
            && !origin.Equals($"https://{request.Host}", StringComparison.OrdinalIgnoreCase)
            && !origin.Equals($"{request.Scheme}://{request.Host}", StringComparison.OrdinalIgnoreCase);
    }

    private static Task RefuseAsync(HttpContext context, int status, string reason)
    {
        context.Response.StatusCode = status;
        return context.Response.WriteAsync(reason + "\n", context.RequestAborted);
    }

    private static CapnpServer ServerOf(IServiceProvider services) =>
        services.GetService<CapnpServer>() ?? throw new InvalidOperationException("call AddCapnpServer first");
}
