using System.Collections.Concurrent;
using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Wetware.Cli.Tests.Crawling;

/// <summary>A site on loopback whose answers a test writes.</summary>
internal sealed class ScriptedSite : IAsyncDisposable
{
    private readonly WebApplication _app;

    private ScriptedSite(WebApplication app) => _app = app;

    /// <summary>Without a slash at the end.</summary>
    public string Root => _app.Urls.First();

    public string Authority => new Uri(Root).Authority;

    public ConcurrentQueue<string> Requested { get; } = new();

    /// <summary>The answer for a path is HTML, an <see cref="IResult"/>, or null for 404.</summary>
    public static async Task<ScriptedSite> StartAsync(Func<string, HttpContext, object?> answer)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        var site = new ScriptedSite(builder.Build());
        site._app.Run(context =>
        {
            site.Requested.Enqueue(context.Request.Path.Value!);
            var given = answer(context.Request.Path.Value!, context);
            var result = given is string html ? Results.Text(html, "text/html; charset=utf-8") : given as IResult ?? Results.NotFound();
            return result.ExecuteAsync(context);
        });
        await site._app.StartAsync(TestContext.Current.CancellationToken);
        return site;
    }

    public static string Links(params IEnumerable<string> targets) => string.Concat(targets.Select(static to => $"<a href='{to}'>x</a>"));

    public ValueTask DisposeAsync() => _app.DisposeAsync();
}
