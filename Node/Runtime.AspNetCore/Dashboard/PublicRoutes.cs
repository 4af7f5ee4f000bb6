using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Wetware.AspNetCore.Requests;
using Wetware.Host.Health;
using Wetware.Protocol.Health;

namespace Wetware.AspNetCore.Dashboard;

/// <summary>The routes that need no login, because they contain no data of the cluster: probes, and the files of the dashboard.</summary>
internal static class PublicRoutes
{
    private const string PagePrefix = "Page/";
    private const string Index = "index.html";

    public static void MapProbes(IEndpointRouteBuilder routes, Func<ServedNode?> current)
    {
        Get(routes, "/healthz", static _ => Results.Text("ok\n"));
        Get(routes, "/readyz", request => Probe(request, current(), static report => report.RolloutFaults));
        Get(routes, "/trafficz", request => Probe(request, current(), static report => report.TrafficFaults));
    }

    public static void MapPage(IEndpointRouteBuilder routes)
    {
        var assembly = typeof(PublicRoutes).Assembly;
        foreach (
            var name in assembly.GetManifestResourceNames().Where(static name => name.StartsWith(PagePrefix, StringComparison.Ordinal))
        )
        {
            var file = name[PagePrefix.Length..];
            Get(routes, file == Index ? "/" : "/" + file, request =>
                    // Redirect to the path with a trailing slash. The page's relative links need it when the dashboard is mapped under a
                    // prefix.
                    file == Index
                    && (request.PathBase + request.Path).ToUriComponent() is [.., not '/'] path
                        ? Results.LocalRedirect(path + "/")
                        : Results.Stream(assembly.GetManifestResourceStream(name)!, MediaType(file)))
                .WithMetadata(file == Index ? [new DashboardAddress()] : []);
        }
    }

    /// <summary>
    /// Answers a health probe. A node whose only fault is that it refuses writes, as with a full disk, passes. Otherwise, it would get no
    /// more traffic, including the requests that free space.
    /// </summary>
    private static IResult Probe(HttpRequest request, ServedNode? served, Func<HealthReport, IEnumerable<HealthCondition>> findFaults)
    {
        var report = served?.Node.CheckHealth() ?? new([new(ConditionKind.NotRunning, default, "the node starts or stops")]);
        request.HttpContext.Response.Headers[HealthReport.Header] = report.State.ToString();
        request.HttpContext.Response.Headers[HealthReport.NoticeHeader] = report
            .Notices.Select(static one => $"{one.Kind}")
            .Distinct()
            .ToArray();
        if (findFaults(report).FirstOrDefault(static fault => !HealthReport.RefusesWrites(fault)) is { } cause)
        {
            return Results.Text(ConditionText.PublicReason(cause) + "\n", statusCode: StatusCodes.Status503ServiceUnavailable);
        }

        var tolerated = ConditionText.Join(report.Faults.DistinctBy(static fault => fault.Kind).Select(ConditionText.PublicReason));
        return Results.Text(tolerated is null ? "ready\n" : $"ready\n{tolerated}\n");
    }

    private static IEndpointConventionBuilder Get(IEndpointRouteBuilder routes, string path, Func<HttpRequest, IResult> answer) =>
        routes.MapMethods(path, [HttpMethods.Get, HttpMethods.Head], context =>
            (HttpGate.IsCrawl(context.Request) ? Results.StatusCode(StatusCodes.Status403Forbidden) : answer(context.Request)).ExecuteAsync(
                context
            )
        );

    private static string MediaType(string file) =>
        Path.GetExtension(file) switch
        {
            ".js" => "text/javascript; charset=utf-8",
            ".css" => "text/css; charset=utf-8",
            ".svg" => "image/svg+xml",
            _ => "text/html; charset=utf-8",
        };
}
