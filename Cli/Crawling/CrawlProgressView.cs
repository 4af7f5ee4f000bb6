using Wetware.Cli.Connections;
using Wetware.Cli.ConsoleIO;
using Wetware.Core;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Crawling;

/// <summary>Shows the progress of a crawl until it ends, and then its summary.</summary>
internal sealed class CrawlProgressView(Connector connector, ulong id, uint hosts, bool json)
{
    /// <summary>The number of hosts in the progress view, chosen to fit a small terminal.</summary>
    public const uint HostsShown = 20;

    /// <summary>
    /// The message about the crawl's fate that is printed if the command is interrupted; null for the default, which says that the crawl
    /// continues.
    /// </summary>
    public string? Advice { get; init; }

    public CrawlGaps Gaps { get; init; } = new();

    /// <summary>Where the summary goes.</summary>
    public TextWriter Output { get; init; } = Console.Out;

    public async Task<CrawlStatus> FollowAsync(CancellationToken cancellationToken)
    {
        try
        {
            using var line = new ProgressLine();
            return await CrawlFollower.FollowAsync(connector, id, hosts, line, observe: null, cancellationToken).ConfigureAwait(false);
        }
        catch (WetwareException failure) when (failure.Reason is not (FailureReason.NotFound or FailureReason.Denied))
        {
            throw new CommandException(
                $"lost the connection to crawl {id}, which continues without this command (see 'ww crawl ls'): {failure.Message}"
            );
        }
        catch (OperationCanceledException)
        {
            await Console
                .Error.WriteLineAsync("ww: " + (Advice ?? $"crawl {id} continues; 'ww crawl cancel {id}' ends it"), CancellationToken.None)
                .ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Prints the summary of a crawl that has ended, and returns the exit code.</summary>
    public async Task<int> SummarizeAsync(CrawlStatus status, CancellationToken cancellationToken)
    {
        try
        {
            await using var client = await connector.ConnectAsync(cancellationToken).ConfigureAwait(false);
            await Gaps.CompleteAsync(client.Session.Crawls, status, connector.Timeout, cancellationToken).ConfigureAwait(false);
        }
        catch (WetwareException failure)
        {
            Gaps.Add(
                status.Results - Math.Min(Gaps.Results, status.Results),
                $"results that this summary could not read: {failure.Message}",
                ""
            );
        }

        await Output
            .WriteLineAsync(
                json
                    ? CrawlText.Json(status, Gaps)
                    : string.Join('\n', CrawlText.Hosts(status).Concat(Gaps.Lines).Append(CrawlText.Summary(status))),
                CancellationToken.None
            )
            .ConfigureAwait(false);
        if (status.State == CrawlState.Failed)
        {
            await Console
                .Error.WriteLineAsync($"ww: crawl {id} failed: {Printable.Of(status.Reason)}", CancellationToken.None)
                .ConfigureAwait(false);
        }

        return status.State == CrawlState.Done ? ExitCode.Success : ExitCode.Failure;
    }
}
