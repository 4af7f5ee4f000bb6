using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Wetware.Host;

namespace Wetware.Cli.Http;

/// <summary>The routes that need no login, because they contain no data of the cluster: probes, and the files of the dashboard.</summary>
internal static class PublicRoutes
{
    /// <summary>Only the page's own files run, no text can become markup, and no other page can frame it.</summary>
    private const string ContentPolicy =
        "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; base-uri 'none'; "
        + "form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'";

    private const string PagePrefix = "Page/";

    public static void Map(WebApplication app, NodeTenure tenure)
    {
        app.Use(
            static (context, next) =>
            {
                var headers = context.Response.Headers;
                headers.ContentSecurityPolicy = ContentPolicy;
                headers.XContentTypeOptions = "nosniff";
                headers.CacheControl = "no-store";
                headers["Referrer-Policy"] = "same-origin";
                headers["Cross-Origin-Resource-Policy"] = "same-origin";
                return next(context);
            }
        );
        Get("/healthz", static () => Results.Text("ok\n"));
        var whyNotReady = Readiness.NewProbe();
        Get("/readyz", () =>
            (tenure.Node is { } node ? whyNotReady(node.Groups) : "the node starts or stops") is { } why
                ? Results.Text(why + "\n", statusCode: StatusCodes.Status503ServiceUnavailable)
                : Results.Text(Readiness.WhyNoWrites(tenure.Node?.Note ?? "") is { } refusal ? $"ready\n{refusal}\n" : "ready\n")
        );
        var assembly = typeof(PublicRoutes).Assembly;
        foreach (
            var name in assembly.GetManifestResourceNames().Where(static name => name.StartsWith(PagePrefix, StringComparison.Ordinal))
        )
        {
            var file = name[PagePrefix.Length..];
            Get(file == "index.html" ? "/" : "/" + file, () => Results.Stream(assembly.GetManifestResourceStream(name)!, MediaType(file)));
        }

        void Get(string path, Func<IResult> answer) =>
            app.MapMethods(path, [HttpMethods.Get, HttpMethods.Head], context => answer().ExecuteAsync(context));
    }

    private static string MediaType(string file) =>
        Path.GetExtension(file) switch
        {
            ".js" => "text/javascript; charset=utf-8",
            ".css" => "text/css; charset=utf-8",
            ".svg" => "image/svg+xml",
            _ => "text/html; charset=utf-8",
        };
}
