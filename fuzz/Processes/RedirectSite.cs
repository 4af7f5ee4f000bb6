using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace Wetware.Fuzz.Processes;

/// <summary>
/// A site on loopback whose pages are reached only by redirects, which lead to other pages after each <see cref="Change"/>. So a crawler
/// requests a former page only if it has stored where the redirect led.
/// </summary>
internal sealed class RedirectSite : IAsyncDisposable
{
    /// <summary>A crawler has few requests in flight to one host.</summary>
    private const int Hosts = 24;

    private readonly ConcurrentDictionary<string, bool> _recalled = new(StringComparer.Ordinal);
    private readonly WebApplication _app;
    private int _edition;
    private int _served;

    public RedirectSite()
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseUrls([.. Enumerable.Range(1, Hosts).Select(static host => $"http://127.0.0.{host}:0")]);
        _app = builder.Build();
        _app.Run(AnswerAsync);
    }

    public ICollection<string> Roots => _app.Urls;

    /// <summary>The pages that it has served since the last change.</summary>
    public int Served => Volatile.Read(ref _served);

    /// <summary>The former pages that were requested after a change.</summary>
    public ICollection<string> Recalled => _recalled.Keys;

    public Task StartAsync(CancellationToken stop) => _app.StartAsync(stop);

    /// <summary>Call it while no crawler runs.</summary>
    public void Change()
    {
        Interlocked.Increment(ref _edition);
        Volatile.Write(ref _served, 0);
    }

    public ValueTask DisposeAsync() => _app.DisposeAsync();

    private async Task AnswerAsync(HttpContext context)
    {
        var current = $"{Volatile.Read(ref _edition)}";
        switch (context.Request.Path.Value!.Split('/'))
        {
            case [_, "go", var number]:
                context.Response.Redirect($"/page/{current}/{number}");
                break;
            case [_, "page", var edition, var number]:
                if (edition != current)
                {
                    _recalled[$"http://{context.Request.Host}{context.Request.Path}"] = true;
                }

                Interlocked.Increment(ref _served);
                context.Response.ContentType = "text/html";
                await context.Response.WriteAsync($"<title>Page {number}</title>");
                break;
            default:
                context.Response.StatusCode = StatusCodes.Status404NotFound;
                break;
        }
    }
}
