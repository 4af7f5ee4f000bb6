using System.Net;
using System.Net.Sockets;

namespace Wetware.Crawler.Fetch;

/// <summary>The two things that a fetcher asks of the network. Tests replace them.</summary>
internal sealed record Network(
    Func<string, CancellationToken, Task<IPAddress[]>> ResolveAsync,
    Func<IPEndPoint, CancellationToken, Task<Stream>> ConnectAsync
)
{
    private static readonly SemaphoreSlim s_lookups = new(Limits.LookupsMax);

    public static Network Real { get; } = Within(SocketLimit.None);

    public SocketLimit Sockets { get; private init; } = SocketLimit.None;

    /// <summary>The real network, for a process with a limit of descriptors.</summary>
    public static Network Within(SocketLimit sockets) =>
        new(static (host, stop) => LookUpAsync(() => Dns.GetHostAddresses(host), stop), (server, stop) => OpenAsync(sockets, server, stop))
        {
            Sockets = sockets,
        };

    /// <summary>The system's resolver blocks. On threads of the pool, silent name servers would stop the whole node.</summary>
    internal static async Task<IPAddress[]> LookUpAsync(Func<IPAddress[]> resolve, CancellationToken cancellationToken)
    {
        await s_lookups.WaitAsync(cancellationToken).ConfigureAwait(false);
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
            s_lookups.Release();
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
