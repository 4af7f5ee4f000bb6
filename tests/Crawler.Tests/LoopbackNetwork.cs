using System.Net;
using Wetware.Crawler.Fetch;

namespace Wetware.Crawler.Tests;

/// <summary>Resolves no name and reaches only this host, even if a proxy or the address guard is broken.</summary>
internal static class LoopbackNetwork
{
    public static HttpFetcher Fetcher(FetcherOptions options, TimeProvider? time = null, SocketLimit? sockets = null)
    {
        var real = Network.Within(sockets ?? SocketLimit.None);
        var loopback = real with
        {
            ResolveAsync = static (_, _) => Task.FromResult<IPAddress[]>([]),
            ConnectAsync = (server, stop) =>
                IPAddress.IsLoopback(server.Address)
                    ? real.ConnectAsync(server, stop)
                    : throw new InvalidOperationException($"a test has dialed {server}"),
        };
        return new(options, time ?? TimeProvider.System, loopback);
    }
}
