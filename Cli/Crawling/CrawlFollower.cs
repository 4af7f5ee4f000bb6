using System.Globalization;
using Wetware.Cli.Connections;
using Wetware.Cli.ConsoleIO;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Crawling;

/// <summary>
/// Polls a crawl's status until the crawl ends. If a node fails, polling continues with another node. It fails when no node has answered
/// for <see cref="Connector.OutageMax"/>.
/// </summary>
internal static class CrawlFollower
{
    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(200);

    public static async Task<CrawlStatus> FollowAsync(
        Connector connector,
        ulong id,
        uint hosts,
        ProgressLine progress,
        Action<CrawlStatus>? observe,
        CancellationToken cancellationToken
    )
    {
        var retry = new Retry(s_interval) { Timeout = connector.OutageMax, HasJitter = false };
        var guard = new IncarnationGuard($"'ww crawl ls' shows whether crawl {id} is still there");
        WetwareClient? client = null;
        (ulong Results, TimeSpan Time)? first = null;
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
                    Show(progress, status, first ??= (status.Results, progress.Elapsed));
                    observe?.Invoke(status);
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

    /// <summary>Shows the counts of a crawl, and its speed since the first status.</summary>
    private static void Show(ProgressLine progress, CrawlStatus status, (ulong Results, TimeSpan Time) first)
    {
        var elapsed = progress.Elapsed;
        var rate = ((double)status.Results - first.Results) / Math.Max((elapsed - first.Time).TotalSeconds, 0.1);
        var line = string.Create(
            CultureInfo.InvariantCulture,
            $"{elapsed.TotalSeconds, 6:0.0} s  {status.Results} results  {status.Waiting} waiting  {status.Leased} in progress  "
                + $"{rate:0} pages/s  {status.Retries} retries"
        );
        line +=
            status.State == CrawlState.Paused ? $"\npaused  {status.Reason}"
            : status is { State: CrawlState.Running, Reason.Length: > 0 } ? $"\n          {Printable.Of(status.Reason)}"
            : "";
        progress.Show(string.Join('\n', CrawlText.Hosts(status).Prepend(line)));
    }
}
