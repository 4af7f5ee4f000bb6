using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Wetware.AspNetCore.Api;
using Wetware.AspNetCore.Dashboard;
using Wetware.AspNetCore.Requests;
using Wetware.Host;

namespace Wetware.AspNetCore;

/// <summary>Serves an embedded node over HTTP.</summary>
public static class WetwareEndpoints
{
    private const string Category = "Wetware";

    /// <summary>
    /// The content security policy: only the dashboard's own files run, no text can become markup, and no other page can frame the
    /// dashboard.
    /// </summary>
    private const string ContentPolicy =
        "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; base-uri 'none'; "
        + "form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'";

    /// <summary>
    /// Maps the HTTP API, and optionally the dashboard and the probes. A request never gets a right from the address that it comes from,
    /// not even from localhost.
    /// </summary>
    /// <param name="routes">The application, or a group for a prefix. Its services must have a <see cref="WetwareRuntime"/>.</param>
    /// <param name="options">What to serve, and to whom; the defaults if null.</param>
    /// <returns>All mapped endpoints, for conventions such as <c>RequireHost</c>.</returns>
    /// <exception cref="InvalidOperationException">The application has no node.</exception>
    public static IEndpointConventionBuilder MapWetware(this IEndpointRouteBuilder routes, WetwareEndpointOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(routes);
        var services = routes.ServiceProvider;
        var served = new ServedNode(
            FindNode(services) ?? throw new InvalidOperationException("MapWetware needs a node; call AddWetware first"),
            services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping
        );
        if (options is { Dashboard: true })
        {
            served.Node.Owner.FindDashboard = () =>
            {
                var url = DashboardAddress.Find(services, options.LoopbackOnly);
                return url is not null && options.LogDashboardToken ? DashboardAddress.WithToken(url, served.Node) : url;
            };
        }

        var logs = services.GetRequiredService<ILoggerFactory>();
        return Map(
            routes,
            options ?? WetwareEndpointOptions.Default,
            () => served.Ended.IsCancellationRequested ? null : served,
            logs,
            Category
        ).All;
    }

    /// <summary>
    /// Maps the endpoints for an application whose node can be replaced at run time. Also returns the dashboard's API, to which that
    /// application can add routes.
    /// </summary>
    internal static (IEndpointConventionBuilder All, HttpApi Dashboard) Map(
        IEndpointRouteBuilder routes,
        WetwareEndpointOptions options,
        Func<ServedNode?> current,
        ILoggerFactory logs,
        string logCategories
    )
    {
        var all = routes.MapGroup("").ExcludeFromDescription();
        ((IEndpointConventionBuilder)all).Add(static endpoint => endpoint.RequestDelegate = WithHeaders(endpoint.RequestDelegate!));
        if (options.LoopbackOnly)
        {
            ((IEndpointConventionBuilder)all).Add(static endpoint => endpoint.RequestDelegate = Loopback.Only(endpoint.RequestDelegate!));
        }

        var gate = new HttpGate(options, current);
        var dashboard = new HttpApi(all, gate, logs.CreateLogger(Category));
        if (options.Api)
        {
            ApiEndpoints.Map(all, gate);
        }

        if (options.Probes)
        {
            PublicRoutes.MapProbes(all, current);
        }

        if (options.Dashboard)
        {
            var recent = new RecentLog(TimeProvider.System, logCategories);
            logs.AddProvider(recent);
            PublicRoutes.MapPage(all);
            NodeRoutes.Map(dashboard, recent);
            ClusterRoutes.Map(dashboard);
            ChangeRoutes.Map(dashboard);
            var history = new QueueHistory();
            _ = history.RunAsync(current, routes.ServiceProvider.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping);
            QueueRoutes.Map(dashboard, history);
            QueueActions.Map(dashboard);
            RecurringRoutes.Map(dashboard);
            CrawlRoutes.Map(dashboard);
            ProgramRoutes.Map(dashboard);
            RegistryRoutes.Map(dashboard);
        }

        return (all, dashboard);
    }

    /// <summary>
    /// Finds the node among the services. An application may have started a node of Wetware.Host itself, and registered it only by that
    /// type.
    /// </summary>
    private static WetwareRuntime? FindNode(IServiceProvider services) =>
        services.GetService<WetwareRuntime>()
        ?? (Type.GetType("Wetware.Host.WetwareNode, Wetware.Host") is { } full ? (WetwareRuntime?)services.GetService(full) : null);

    private static RequestDelegate WithHeaders(RequestDelegate next) =>
        context =>
        {
            SetHeaders(context.Response);
            return next(context);
        };

    private static void SetHeaders(HttpResponse response)
    {
        var headers = response.Headers;
        headers.ContentSecurityPolicy = ContentPolicy;
        headers.XContentTypeOptions = "nosniff";
        headers.CacheControl = "no-store";
        headers["Referrer-Policy"] = "same-origin";
        headers["Cross-Origin-Resource-Policy"] = "same-origin";
    }
}
