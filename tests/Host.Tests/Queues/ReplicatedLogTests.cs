using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Tests.Queues;

public class ReplicatedLogTests(QueueNode fixture) : IClassFixture<QueueNode>
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Entries_get_consecutive_offsets_and_are_read_from_any_of_them()
    {
        var log = await OpenAsync("read", entries: 0);
        Assert.Empty(await ValuesAsync(log.ReadAsync(null, Stop)));
        Assert.Equal(0UL, await log.AppendAsync(Entry(0), expectedOffset: 0, Stop));
        Assert.Equal(1UL, await log.AppendBatchAsync([Entry(1), Entry(2)], expectedOffset: 1, Stop));
        Assert.Equal(3UL, await log.AppendAsync(Entry(3), null, Stop));
        Assert.Equal([0, 1, 2, 3], await ValuesAsync(log.ReadAsync(null, Stop)));
        Assert.Equal([2, 3], await ValuesAsync(log.ReadAsync(2, Stop)));
        Assert.Empty(await ValuesAsync(log.ReadAsync(4, Stop)));
        await FailsAsync(FailureReason.Invalid, () => ValuesAsync(log.ReadAsync(5, Stop)));
    }

    [Fact]
    public async Task One_of_the_writers_that_expect_an_offset_wins()
    {
        var log = await OpenAsync("race", entries: 2);
        var appends = Enumerable.Range(0, 16).Select(i => log.AppendBatchAsync([Entry(i), Entry(i)], expectedOffset: 2, Stop)).ToArray();
        var failures = await Task.WhenAll(appends.Select(static append => Record.ExceptionAsync(() => append).AsTask()));
        Assert.Equal(15, failures.Count(static failure => failure is WetwareException { Reason: FailureReason.Conflict }));
        var winner = Array.IndexOf(failures, null);
        Assert.Equal([0, 1, winner, winner], await ValuesAsync(log.ReadAsync(null, Stop)));
        await FailsAsync(FailureReason.Conflict, () => log.AppendAsync(Entry(0), expectedOffset: 5, Stop));
    }

    [Fact]
    public async Task A_trim_keeps_the_offsets_and_no_reader_skips_what_it_has_removed()
    {
        var log = await OpenAsync("trim", entries: 5);
        await FailsAsync(FailureReason.Invalid, () => log.TrimAsync(6, Stop));
        Assert.Equal(2, await log.TrimAsync(2, Stop));
        Assert.Equal((2UL, 5UL), (await log.GetStartAsync(Stop), await log.GetEndAsync(Stop)));
        Assert.Equal([2, 3, 4], await ValuesAsync(log.ReadAsync(null, Stop)));
        await FailsAsync(FailureReason.NotFound, () => ValuesAsync(log.ReadAsync(1, Stop)));
        await log.Queue.RemoveAsync(4, Stop);
        await FailsAsync(FailureReason.NotFound, () => ValuesAsync(log.ReadAsync(2, Stop)));

        await log.TrimAsync(5, Stop);
        await FailsAsync(FailureReason.NotFound, () => ValuesAsync(log.FollowAsync(4, Stop)));
        Assert.Equal(5UL, await log.AppendAsync(Entry(5), expectedOffset: 5, Stop));
    }

    [Fact]
    public async Task A_follower_waits_for_entries_and_fails_if_a_trim_overtakes_it()
    {
        var log = await OpenAsync("follow", entries: 1);
        await using var entries = log.FollowAsync(0, Stop).GetAsyncEnumerator(Stop);
        Assert.True(await entries.MoveNextAsync());
        var next = entries.MoveNextAsync();
        await log.AppendAsync(Entry(1), null, Stop);
        Assert.True(await next);
        Assert.Equal(1UL, entries.Current.Offset);

        await log.AppendBatchAsync([Entry(2), Entry(3)], null, Stop);
        await log.TrimAsync(3, Stop);
        await FailsAsync(FailureReason.NotFound, () => entries.MoveNextAsync().AsTask());
    }

    private static ReadOnlyMemory<byte> Entry(int value) => new[] { (byte)value };

    private static async Task<List<int>> ValuesAsync(IAsyncEnumerable<ScannedMessage> entries) =>
        await entries.Select(static entry => (int)entry.Payload.Span[0]).ToListAsync(Stop);

    private static async Task FailsAsync(FailureReason reason, Func<Task> call) =>
        Assert.Equal(reason, (await Assert.ThrowsAsync<WetwareException>(call)).Reason);

    private async Task<ReplicatedLog> OpenAsync(string name, int entries)
    {
        var log = await fixture.Node.Session.Queues.OpenLogAsync(name, cancellationToken: Stop);
        for (var i = 0; i < entries; i++)
        {
            await log.AppendAsync(Entry(i), null, Stop);
        }

        return log;
    }
}
