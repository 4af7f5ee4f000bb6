using Wetware.Cli.Connections;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Crawling;

/// <summary>
/// Polls a crawl's status until the crawl ends. If a node fails, it continues with another one. It stops when no node has answered for the
/// length of the timeout.
/// </summary>
internal static class CrawlFollower
{
    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(200);

    public static async Task<CrawlStatus> FollowAsync(
        Connector connector,
        ulong id,
        uint hosts,
        Action<CrawlStatus, TimeSpan> show,
        CancellationToken cancellationToken
    )
    {
        var started = TimeProvider.System.GetTimestamp();
        var retry = new Retry(s_interval) { Timeout = connector.Timeout, HasJitter = false };
        var guard = new IncarnationGuard($"'ww crawl ls' shows whether crawl {id} is still there");
        WetwareClient? client = null;
        try
        {
            while (true)
            {
                cancellationToken.ThrowIfCancellationRequested();
                try
                {
                    client ??= await connector.ConnectAsync(cancellationToken).ConfigureAwait(false);
                    guard.Check(client);
                    var status = await RequestTimeout
                        .WithinAsync(connector.Timeout, stop => client.Session.Crawls.ShowAsync(id, hosts, stop), cancellationToken)
                        .ConfigureAwait(false);
                    guard.Check(client);
                    retry.Reset();
                    show(status, TimeProvider.System.GetElapsedTime(started));
                    if (status.HasEnded)
                    {
                        return status;
                    }
                }
                catch (IncarnationException) when (client is not null)
                {
                    guard.Check(client);
                    throw;
                }
                catch (WetwareException failure)
                    when (failure.Reason is not (FailureReason.NotFound or FailureReason.Denied) && !retry.HasExpired)
                {
                    // The crawl continues without this node. This node or another one may answer again.
                    if (client is not null)
                    {
                        await client.DisposeAsync().ConfigureAwait(false);
                        client = null;
                    }
                }

                await retry.DelayAsync(cancellationToken).ConfigureAwait(false);
            }
        }
        finally
        {
            if (client is not null)
            {
                await client.DisposeAsync().ConfigureAwait(false);
            }
        }
    }
}
