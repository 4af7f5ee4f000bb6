using Wetware.Cli.Connections;
using Wetware.Client;
using Wetware.Core;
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
        var answered = started;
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
                    answered = TimeProvider.System.GetTimestamp();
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
                    when (failure.Reason is not (FailureReason.NotFound or FailureReason.Denied)
                        && TimeProvider.System.GetElapsedTime(answered) < connector.Timeout
                    )
                {
                    // The crawl continues without this node. This node or another one may answer again.
                    if (client is not null)
                    {
                        await client.DisposeAsync().ConfigureAwait(false);
                        client = null;
                    }
                }

                await Task.Delay(s_interval, cancellationToken).ConfigureAwait(false);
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
