using Wetware.Cli.Connections;
using Wetware.Client;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Crawling;

/// <summary>Follows the crawls of one command: their progress, their results and their summary.</summary>
internal sealed class CrawlWatch(Connector connector, WetwareClient client, uint hosts, bool json)
{
    /// <inheritdoc cref="CrawlProgressView.Advice"/>
    public string? Advice { get; init; }

    /// <inheritdoc cref="CrawlProgressView.Output"/>
    public required TextWriter Output { get; init; }

    public required CrawlGaps Gaps { get; init; }

    public bool IsJson => json;

    public CrawlClient Crawls => client.Session.Crawls;

    /// <summary>
    /// Shows the progress until the crawl ends, and meanwhile passes each result to <c>take</c>. If either task fails, the other is
    /// cancelled.
    /// </summary>
    public async Task<CrawlStatus> FollowAsync(ulong id, Action<PageItem>? take, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var following = ViewOf(id).FollowAsync(stop.Token);
        var taken = 0UL;
        var reading = take is null ? Task.CompletedTask : ReadAsync<PageItem>(id, crawls => crawls.ResultsAsync, Count, stop.Token);
        var first = await Task.WhenAny(following, reading).ConfigureAwait(false);
        await (first.IsCompletedSuccessfully ? Task.CompletedTask : stop.CancelAsync()).ConfigureAwait(false);
        await Task.WhenAll(following, reading).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await first.ConfigureAwait(false);
        await reading.ConfigureAwait(false);
        var status = await following.ConfigureAwait(false);
        return take is not null && status.State == CrawlState.Done && taken < status.Results
            ? throw new CommandException($"crawl {id} has {status.Results} results, but only {taken} could be read; crawl again")
            : status;

        void Count(PageItem item)
        {
            taken++;
            take(item);
        }
    }

    /// <summary>Reads the results or the archive of a crawl, from its start to its end.</summary>
    public Task ReadAsync<T>(ulong id, Func<CrawlClient, ResultsFollower.Source<T>> source, Action<T> take, CancellationToken stop)
    {
        var follower = new ResultsFollower(connector, id, 0) { Idle = static () => { }, Resumption = Resumption.None };
        return follower.RunAsync(client, source, (_, one) => take(one), stop);
    }

    /// <inheritdoc cref="CrawlProgressView.SummarizeAsync"/>
    public Task<int> SummarizeAsync(CrawlStatus status, CancellationToken stop) => ViewOf(status.Id).SummarizeAsync(status, stop);

    private CrawlProgressView ViewOf(ulong id) =>
        new(connector, id, hosts, json)
        {
            Advice = Advice,
            Gaps = Gaps,
            Output = Output,
        };
}
