using System.Collections.Concurrent;
using System.Net;

namespace Wetware.Formats;

/// <summary>A web site on loopback. The start page links to three pages, a missing one and two late ones, which link to one more.</summary>
internal sealed class FixtureSite : IDisposable
{
    /// <summary>The site of the recorded crawls. They store its port, so it is fixed.</summary>
    public const string Url = "http://127.0.0.1:23528/";

    private readonly HttpListener _listener = new() { Prefixes = { Url } };

    /// <exception cref="HttpListenerException">The port is in use.</exception>
    public FixtureSite()
    {
        _listener.Start();
        _ = ServeAsync();
    }

    /// <summary>Whether requests for the late pages get no response, so that a crawl keeps running.</summary>
    public bool Stalls { get; set; }

    public ConcurrentQueue<string> Requested { get; } = new();

    public void Dispose() => _listener.Abort();

    private async Task ServeAsync()
    {
        while (_listener.IsListening)
        {
            var context = await _listener.GetContextAsync();
            var path = context.Request.Url!.AbsolutePath;
            var isLate = path.StartsWith("/late", StringComparison.Ordinal);
            Requested.Enqueue(path);
            if (!(Stalls && isLate))
            {
                string[] links = path == "/" ? ["a", "b", "c", "missing", "late1", "late2"] : ["", "a", isLate ? "last" : "b"];
                var body = $"<title>page {path}</title>" + string.Concat(links.Select(static link => $"<a href='/{link}'>x</a>"));
                body += path == "/parts" ? "<a id=one href='/a#two'>x</a><a href='/logout'>x</a>" : "";
                context.Response.StatusCode = path is "/missing" or "/robots.txt" ? 404 : 200;
                context.Response.ContentType = "text/html";
                context.Response.Close(ItemText.Utf8(body), willBlock: false);
            }
        }
    }
}
