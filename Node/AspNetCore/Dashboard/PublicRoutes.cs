using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Wetware.AspNetCore.Requests;
using Wetware.Host;

namespace Wetware.AspNetCore.Dashboard;

/// <summary>The routes that need no login, because they contain no data of the cluster: probes, and the files of the dashboard.</summary>
internal static class PublicRoutes
{
    private const string PagePrefix = "Page/";
    private const string Index = "index.html";

    public static void MapProbes(IEndpointRouteBuilder routes, Func<ServedNode?> current)
    {
        Get(routes, "/healthz", static _ => Results.Text("ok\n"));
        var whyNotReady = Readiness.NewProbe();
        Get(routes, "/readyz", _ =>
            (current()?.Node.Running is { } run ? whyNotReady(run.Groups) : "the node starts or stops") is { } why
                ? Results.Text(why + "\n", statusCode: StatusCodes.Status503ServiceUnavailable)
                : Results.Text(Readiness.WhyNoWrites(current()?.Node.Note ?? "") is { } refusal ? $"ready\n{refusal}\n" : "ready\n")
        );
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
                // Below a prefix, the relative links of the page need the slash.
                file == Index
                && (request.PathBase + request.Path).ToUriComponent() is [.., not '/'] path
                    ? Results.LocalRedirect(path + "/")
                    : Results.Stream(assembly.GetManifestResourceStream(name)!, MediaType(file)));
        }
    }

    private static void Get(IEndpointRouteBuilder routes, string path, Func<HttpRequest, IResult> answer) =>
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
