using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Wetware.Host;
using Wetware.Host.Sessions;

namespace Wetware.AspNetCore.Dashboard;

/// <summary>Finds the URL of the dashboard in a running application. An instance is the metadata that marks the page's endpoint.</summary>
internal sealed class DashboardAddress
{
    /// <summary>Returns a link that logs in. The token is in its fragment, which a browser sends to no server.</summary>
    public static string WithToken(string url, WetwareRuntime node) =>
        $"{url.TrimEnd('/')}/#token={node.CreateHttpToken(LoginToken.ValidityDefault)}";

    /// <returns>Null if the web server has no address at which the page is served.</returns>
    public static string? Find(IServiceProvider services, bool isLoopbackOnly)
    {
        var page = services
            .GetService<EndpointDataSource>()
            ?.Endpoints.OfType<RouteEndpoint>()
            .FirstOrDefault(static one => one.Metadata.GetMetadata<DashboardAddress>() is not null);
        var path = page?.RoutePattern.RawText?.TrimEnd('/') + "/";
        var urls = (services.GetService<IServer>()?.Features.Get<IServerAddressesFeature>()?.Addresses ?? [])
            .Select(BindingAddress.Parse)
            .Where(bound => page is not null && bound is { IsUnixPipe: false, IsNamedPipe: false })
            .Select(bound =>
                new UriBuilder(
                    bound.Scheme,
                    bound.Host is "*" or "+" or "0.0.0.0" or "[::]" ? "127.0.0.1" : bound.Host,
                    bound.Port,
                    path
                ).Uri
            );
        return urls.FirstOrDefault(url => url.IsLoopback || !isLoopbackOnly)?.ToString();
    }
}
