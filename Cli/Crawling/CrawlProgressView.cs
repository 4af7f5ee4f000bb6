using Wetware.Cli.Connections;
using Wetware.Cli.ConsoleIO;
using Wetware.Core;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Crawling;

/// <summary>Shows the progress of a crawl until it ends, and then its summary.</summary>
internal static class CrawlProgressView
{
    /// <summary>Hosts that fit a small terminal.</summary>
    public const uint HostsShown = 20;

    public static async Task<int> RunAsync(Connector connector, ulong id, uint hosts, bool json, CancellationToken cancellationToken)
    {
        CrawlStatus status;
        try
        {
            using var line = new ProgressLine();
            var progress = new CrawlProgressLine(line);
            status = await CrawlFollower.FollowAsync(connector, id, hosts, progress.Show, cancellationToken).ConfigureAwait(false);
        }
        catch (WetwareException failure) when (failure.Reason is not (FailureReason.NotFound or FailureReason.Denied))
        {
            throw new CommandException(
                $"lost the connection to crawl {id}, which continues without this command (see 'ww crawl ls'): {failure.Message}"
            );
        }
        catch (OperationCanceledException)
        {
            await Console.Error.WriteLineAsync($"ww: crawl {id} continues; 'ww crawl cancel {id}' ends it").ConfigureAwait(false);
            throw;
        }

        Console.WriteLine(json ? CrawlText.Json(status) : string.Join('\n', CrawlText.Hosts(status).Append(CrawlText.Summary(status))));
        return status.State switch
        {
            CrawlState.Done => ExitCode.Success,
            CrawlState.Failed => throw new CommandException($"crawl {id} failed: {status.Reason}"),
            _ => ExitCode.Failure,
        };
    }
}
