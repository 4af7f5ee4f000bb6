using System.Net;
using System.Net.Sockets;

namespace Wetware.Crawler.Fetch;

/// <summary>The two network operations that a fetcher needs. Tests replace them.</summary>
internal sealed record Network(
    Func<string, CancellationToken, Task<IPAddress[]>> ResolveAsync,
    Func<IPEndPoint, CancellationToken, Task<Stream>> ConnectAsync
)
{
    public static Network Real => Within(SocketLimit.None);

    public SocketLimit Sockets { get; private init; } = SocketLimit.None;

    /// <summary>
    /// The real network, within the process's limit on file descriptors. Each returned instance has its own limit on concurrent DNS
    /// lookups.
    /// </summary>
    public static Network Within(SocketLimit sockets)
    {
        var lookups = new SemaphoreSlim(Limits.LookupsMax);
        return new(
            (host, stop) => LookUpAsync(lookups, () => Dns.GetHostAddresses(host), stop),
            (server, stop) => OpenAsync(sockets, server, stop)
        )
        {
            Sockets = sockets,
        };
    }

    /// <summary>
    /// Resolves a name on a dedicated thread. The system's resolver blocks, so unresponsive name servers would otherwise starve the thread
    /// pool.
    /// </summary>
    internal static async Task<IPAddress[]> LookUpAsync(
        SemaphoreSlim lookups,
        Func<IPAddress[]> resolve,
        CancellationToken cancellationToken
    )
    {
        await lookups.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            return await Task
                .Factory.StartNew(
                    resolve,
                    CancellationToken.None,
                    TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously,
                    TaskScheduler.Default
                )
                .ConfigureAwait(false);
        }
        finally
        {
            lookups.Release();
        }
    }

    private static async Task<Stream> OpenAsync(SocketLimit sockets, IPEndPoint server, CancellationToken cancellationToken)
    {
        var socket = sockets.Open(server.AddressFamily);
        try
        {
            await socket.ConnectAsync(server, cancellationToken).ConfigureAwait(false);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
