using Wetware.Core;
using Wetware.Protocol.Crawls;

namespace Wetware.Crawler.Fetch;

/// <summary>
/// Fetches and reads a page from memory, once in a process. This makes the JIT compile the HTTP client on another core, while the node's
/// first crawl is still being set up. A node that never crawls does not run this warm-up.
/// </summary>
internal static class FetchWarmUp
{
    private static readonly Lazy<Task<PageLinks>> s_once = new(static () => Task.Run(RunAsync));

    public static Task<PageLinks> BeginAsync() => s_once.Value;

    private static async Task<PageLinks> RunAsync()
    {
        var options = new FetcherOptions { Settings = new FetchSettings { AllowedNetworks = ["loopback"] } };
        var network = Network.Real with { ConnectAsync = ConnectAsync };
        using var fetcher = new HttpFetcher(options, TimeProvider.System, network);
        Invariant.Check(CanonicalUrl.TryParse("http://127.0.0.1/", out var url));
        var response = await fetcher.FetchAsync(new(url) { IsWatched = false }, CancellationToken.None).ConfigureAwait(false);
        _ = response.AsRobots(options.Settings).Allows(url.PathAndQuery);
        return PageReader.Read(Visit.Of(url, response, 0), options.Settings);
    }

    private static async Task<Stream> ConnectAsync(System.Net.IPEndPoint server, CancellationToken cancellationToken)
    {
        await Task.Delay(1, cancellationToken).ConfigureAwait(false);
        return new Server();
    }

    /// <summary>A fake server that answers asynchronously, so that the code for waiting is compiled too.</summary>
    private sealed class Server()
        : MemoryStream("HTTP/1.1 200 OK\r\nContent-Type: text/html\r\nContent-Length: 10\r\n\r\n<a href=a>"u8.ToArray())
    {
        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) => default;

        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            await Task.Delay(1, cancellationToken).ConfigureAwait(false);
            return Read(buffer.Span);
        }
    }
}
