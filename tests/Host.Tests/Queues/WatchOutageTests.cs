using System.Threading.Channels;
using Wetware.Protocol.Queues;
using Wetware.Testing;

namespace Wetware.Host.Tests.Queues;

/// <summary>The watches of elections, queues and logs while the quorum is lost.</summary>
public sealed class WatchOutageTests
{
    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    [Fact]
    [Simulated]
    [NeedsVirtualTime]
    public async Task Each_watch_reports_the_outage_and_continues_after_it_unless_it_is_cancelled()
    {
        await using var cluster = await TestCluster.StartAsync(3, null, null, Limit);
        var session = cluster.Nodes[0].Session;
        var reports = Channel.CreateUnbounded<string>();
        session.Keys.Owner!.Log = failure => reports.Writer.TryWrite(failure.Message);
        var queue = await session.Queues.OpenAsync("queue", default, Limit);
        var log = await session.Queues.OpenLogAsync("log", cancellationToken: Limit);
        var reader = await session.Queues.OpenReaderAsync(queue, "audit", default, Limit);
        var election = session.Locks.Election("chair");
        await using var observer = election.ObserveAsync(Limit).GetAsyncEnumerator(Limit);
        Assert.True(await observer.MoveNextAsync());
        var elected = observer.MoveNextAsync().AsTask();
        WetwareNode[] others = [.. cluster.Nodes.Skip(1)];

        await Task.WhenAll(others.Select(cluster.KillAsync));
        using var stop = new CancellationTokenSource();
        Task[] cancelled =
        [
            election.ObserveAsync(stop.Token).CountAsync(Limit).AsTask(),
            session.Locks.Election("deputy").CampaignAsync("bob", null, stop.Token),
            queue.FollowAsync(default, stop.Token).CountAsync(Limit).AsTask(),
        ];
        Task<ScannedMessage>[] waiting =
        [
            queue.FollowAsync(default, static _ => { }, Limit).FirstAsync(Limit).AsTask(),
            reader.ReadAsync(Limit).FirstAsync(Limit).AsTask(),
            log.FollowAsync(null, Limit).FirstAsync(Limit).AsTask(),
        ];
        var reported = reports
            .Reader.ReadAllAsync(Limit)
            .Where(static text => text.Contains("waits for the cluster", StringComparison.Ordinal))
            .Take(7)
            .CountAsync(Limit)
            .AsTask();
        Assert.Same(reported, await Task.WhenAny([reported, elected, .. cancelled, .. waiting]));

        await stop.CancelAsync();
        await Task.WhenAll(cancelled.Select(static one => Assert.ThrowsAnyAsync<OperationCanceledException>(() => one)));
        await Task.WhenAll(others.Select(node => cluster.RestartAsync(node, Limit)));
        await queue.PublishAsync("1"u8.ToArray(), default, Limit);
        await log.AppendAsync("1"u8.ToArray(), cancellationToken: Limit);
        await using var office = await election.CampaignAsync("alice", null, Limit);
        Assert.All(await Task.WhenAll(waiting), static first => Assert.Equal(0UL, first.Offset));
        Assert.True(await elected);
        Assert.Equal("alice", observer.Current?.Owner);
    }
}
