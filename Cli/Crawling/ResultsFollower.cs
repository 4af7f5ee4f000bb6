using Wetware.Cli.Connections;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Crawling;

/// <summary>
/// Reads the results of a crawl to their end. If the node is lost or cannot answer, the follower continues after the last result with the
/// next node that it can reach. If no node has answered for <see cref="Connector.OutageMax"/>, it fails. If it has read some results, the
/// error says how to continue.
/// </summary>
internal sealed class ResultsFollower(Connector connector, ulong crawl, ulong from)
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(200);
    private readonly ulong _first = from;
    private readonly IncarnationGuard _guard = new($"if crawl {crawl} is still there, read its results again from the start");
    private ulong _next = from;
    private readonly Retry _retry = new(s_pause) { Timeout = connector.OutageMax };
    private bool _hasReported;

    public delegate IAsyncEnumerable<(ulong, T)> Source<T>(ulong crawl, ulong from, CancellationToken cancellationToken);

    /// <summary>
    /// If set, the follower keeps reading until the crawl ends, and calls this action whenever it has read all results so far.
    /// </summary>
    public Action? Idle { get; init; }

    public required Resumption Resumption { get; init; }

    /// <summary>The crawl before its latest results were read; null without <see cref="Idle"/>.</summary>
    public CrawlStatus? Status { get; private set; }

    /// <param name="client">A connected client. The caller still owns it.</param>
    /// <param name="source">Selects the stream to read: the crawl's results, or its archived responses.</param>
    /// <param name="take">Takes each result with its offset.</param>
    /// <param name="cancellationToken">Cancels the reading.</param>
    /// <exception cref="CommandException">Some results were read, and no node answers.</exception>
    /// <exception cref="WetwareException">No result was read, or the node refused the call.</exception>
    public async Task RunAsync<T>(
        WetwareClient client,
        Func<CrawlClient, Source<T>> source,
        Action<ulong, T> take,
        CancellationToken cancellationToken
    )
    {
        var current = client;
        try
        {
            while (!await TryReadAsync(current, source, take, cancellationToken).ConfigureAwait(false))
            {
                if (!ReferenceEquals(current, client))
                {
                    await current.DisposeAsync().ConfigureAwait(false);
                    current = client;
                }

                current = await ReconnectAsync(cancellationToken).ConfigureAwait(false);
            }
        }
        finally
        {
            if (!ReferenceEquals(current, client))
            {
                await current.DisposeAsync().ConfigureAwait(false);
            }
        }
    }

    /// <summary>Reads the results through one node.</summary>
    /// <returns>Whether all results were read. If not, another attempt can succeed.</returns>
    private async Task<bool> TryReadAsync<T>(
        WetwareClient client,
        Func<CrawlClient, Source<T>> source,
        Action<ulong, T> take,
        CancellationToken cancellationToken
    )
    {
        try
        {
            while (true)
            {
                _guard.Check(client);
                // Read the crawl's state before its results. If the crawl had already ended, the results that are read next are complete.
                var crawls = client.Session.Crawls;
                if (Idle is not null)
                {
                    Status = await RequestTimeout.WithinAsync(
                        connector.Timeout,
                        stop => crawls.StatusAsync(crawl, stop),
                        cancellationToken
                    );
                }

                var results = RequestTimeout.WithinAsync(connector.Timeout, stop => source(crawls)(crawl, _next, stop), cancellationToken);
                await foreach (var (offset, item) in results)
                {
                    _guard.Check(client);
                    take(offset, item);
                    (_next, _hasReported) = (offset + 1, false);
                    _retry.Reset();
                }

                if (Status is not { HasEnded: false })
                {
                    return true;
                }

                Idle!();
                _retry.Reset();
                await _retry.DelayAsync(cancellationToken);
            }
        }
        catch (IncarnationException)
        {
            _guard.Check(client);
            throw;
        }
        catch (WetwareException failure) when (failure.IsTransient)
        {
            await BearAsync(failure, $"lost {client.Address}", cancellationToken).ConfigureAwait(false);
            return false;
        }
        catch (WetwareException failure) when (_next > _first)
        {
            throw Ended(failure);
        }
    }

    private async Task<WetwareClient> ReconnectAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                return await connector.ConnectAsync(cancellationToken).ConfigureAwait(false);
            }
            catch (WetwareException failure)
            {
                await BearAsync(failure, "no node", cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Waits before the next attempt after a failure. Throws once the outage has lasted too long.</summary>
    private async Task BearAsync(WetwareException failure, string what, CancellationToken cancellationToken)
    {
        if (_retry.HasExpired)
        {
            throw _next > _first ? Ended(failure) : failure;
        }

        if (!_hasReported)
        {
            _hasReported = true;
            await Console
                .Error.WriteLineAsync($"ww: {what}: {failure.Message}; continuing at result {_next}", CancellationToken.None)
                .ConfigureAwait(false);
        }

        await _retry.DelayAsync(cancellationToken).ConfigureAwait(false);
    }

    private CommandException Ended(WetwareException failure)
    {
        var written = $"the results before {_next} were written";
        var advice = Resumption switch
        {
            _ when failure.Reason == FailureReason.NotFound => "the output was not completed",
            Resumption.FromOffset => $"{written}; keep your other options, and continue with: ww results {crawl} --from {_next}",
            Resumption.SameCommand => $"{written}; the same command continues there",
            _ => $"the output was not completed; 'ww crawl ls' shows whether crawl {crawl} continues",
        };
        return new($"{failure.Message}; {advice}");
    }
}
