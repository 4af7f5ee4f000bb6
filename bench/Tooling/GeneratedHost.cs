using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Wetware.Tooling;

/// <summary>
/// A web site on a loopback port that costs little processor time. Its pages /0, /1 and so on have 10 KB, and link to ten children, to
/// a menu of ten, and to five others. It counts its requests, and measures the gaps between them.
/// </summary>
internal sealed class GeneratedHost : IDisposable
{
    private static readonly byte[] s_text = Encoding.ASCII.GetBytes(
        string.Concat(
            Enumerable.Repeat("<p>Some words of a page, with <b>a little</b> markup, as most of the pages on the web have it.</p>\n", 95)
        )
    );
    private readonly Socket _listener = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly Lock _gate = new();
    private long _last;

    /// <param name="pages">The number of its pages.</param>
    /// <param name="delay">The Crawl-delay in its robots.txt.</param>
    /// <param name="endPoint">Where it listens; null for any port of 127.0.0.1.</param>
    public GeneratedHost(int pages, TimeSpan delay, IPEndPoint? endPoint = null)
    {
        (Pages, Delay) = (pages, delay);
        _listener.Bind(endPoint ?? new IPEndPoint(IPAddress.Loopback, 0));
        _listener.Listen();
        Root = $"http://{_listener.LocalEndPoint}/";
        _ = AcceptAsync();
    }

    public string Root { get; }

    /// <summary>
    /// The root URL of the site to which the links lead; this site by default. That site must have as many pages as this one.
    /// </summary>
    public string Linked { get; set; } = "/";

    /// <summary>Returns the HTML of each page's links, instead of the usual ones. It must be safe for concurrent use.</summary>
    public Func<string>? OwnLinks { get; init; }

    /// <summary>The pages that it serves instead of generated ones, by their paths without the first slash.</summary>
    public IReadOnlyDictionary<string, byte[]>? Files { get; init; }

    public int Pages { get; }

    public TimeSpan Delay { get; }

    /// <summary>Requests for pages.</summary>
    public int Requests { get; private set; }

    public int RobotsRequests { get; private set; }

    /// <summary>The timestamp of the last request for robots.txt, with which a crawl begins.</summary>
    public long RobotsAt { get; private set; }

    /// <summary>The shortest time between a request for a page and the request before it.</summary>
    public TimeSpan GapMin { get; private set; } = TimeSpan.MaxValue;

    public void Dispose() => _listener.Dispose();

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
            {
                var socket = await _listener.AcceptAsync().ConfigureAwait(false);
                _ = Task.Run(() => ServeAsync(socket));
            }
        }
        catch (Exception failure) when (failure is SocketException or ObjectDisposedException)
        {
            // The site is closed.
        }
    }

    private async Task ServeAsync(Socket socket)
    {
        using var owned = socket;
        var (buffer, filled) = (new byte[2048], 0);
        try
        {
            socket.NoDelay = true;
            while (await socket.ReceiveAsync(buffer.AsMemory(filled)).ConfigureAwait(false) is > 0 and var read)
            {
                filled += read;
                if (buffer.AsSpan(0, filled).EndsWith("\r\n\r\n"u8))
                {
                    filled = 0;
                    await socket.SendAsync(Answer(buffer.AsSpan("GET /".Length))).ConfigureAwait(false);
                }
            }
        }
        catch (SocketException)
        {
            // The crawler was killed.
        }
    }

    private ArraySegment<byte>[] Answer(ReadOnlySpan<byte> path)
    {
        // When the site is used as a proxy, the request line has a whole URL instead of a path.
        path = path[..path.IndexOf((byte)' ')];
        if (Files is not null && !path.SequenceEqual("robots.txt"u8))
        {
            var file = Files.GetValueOrDefault(Encoding.UTF8.GetString(path), []);
            var status = file.Length > 0 ? "200 OK" : "404 Not Found";
            return
            [
                Encoding.ASCII.GetBytes(
                    $"HTTP/1.1 {status}\r\nContent-Type: text/html; charset=utf-8\r\nContent-Length: {file.Length}\r\n\r\n"
                ),
                file,
            ];
        }

        var isPage = long.TryParse(path[(path.LastIndexOf((byte)'/') + 1)..], CultureInfo.InvariantCulture, out var page);
        lock (_gate)
        {
            GapMin = isPage && Stopwatch.GetElapsedTime(_last) is var gap && gap < GapMin ? gap : GapMin;
            _last = Stopwatch.GetTimestamp();
            RobotsAt = isPage ? RobotsAt : _last;
            (Requests, RobotsRequests) = isPage ? (Requests + 1, RobotsRequests) : (Requests, RobotsRequests + 1);
        }

        var body = isPage
            ? OwnLinks?.Invoke() ?? Links(page)
            : string.Create(CultureInfo.InvariantCulture, $"User-agent: *\nCrawl-delay: {Delay.TotalSeconds}\n");
        var (type, text) = isPage ? ("html; charset=utf-8", s_text) : ("plain", []);
        var head = string.Create(
            CultureInfo.InvariantCulture,
            $"HTTP/1.1 200 OK\r\nContent-Type: text/{type}\r\nContent-Length: {body.Length + text.Length}\r\n\r\n{body}"
        );
        return [Encoding.ASCII.GetBytes(head), text];
    }

    private string Links(long page)
    {
        var html = new StringBuilder("<!doctype html><title>Page ", 1024).Append(page).Append("</title>");
        for (var i = 0; i < 25; i++)
        {
            var link =
                i < 10 ? (10 * page) + i + 1
                : i < 20 ? i - 10
                : ((page * 7919) + (i * 104_729)) % Pages;
            if (link < Pages)
            {
                html.Append("<a href=\"").Append(Linked).Append(link).Append("\">link</a>");
            }
        }

        return html.ToString();
    }
}
