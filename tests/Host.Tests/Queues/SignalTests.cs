using Wetware.Client;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Tests.Queues;

/// <summary>The optional signals of watches, readers and commits, such as the end of a watch's first listing.</summary>
public sealed class SignalTests(QueueNode shared) : IClassFixture<QueueNode>
{
    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    private WetwareSession Session => shared.Node.Session;

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    public async Task A_watch_says_when_its_listing_is_complete_and_the_plain_one_does_not(int count)
    {
        var (keys, prefix) = (Session.Keys, $"listed-{count}/");
        await Task.WhenAll(Enumerable.Range(0, count).Select(i => keys.PutAsync($"{prefix}{i}", new byte[1], default, Limit)));
        await using var plain = keys.WatchAsync(prefix, 0, Limit).Skip(count).GetAsyncEnumerator(Limit);
        Assert.True(await plain.MoveNextAsync());

        var listing = await keys.ListAndWatchAsync(prefix, 0, Limit).Take(count + 2).ToListAsync(Limit);
        KeyChangeKind[] kinds = [KeyChangeKind.Reset, .. Enumerable.Repeat(KeyChangeKind.Put, count), KeyChangeKind.Listed];
        Assert.Equal(kinds, listing.Select(static change => change.Kind));

        await keys.PutAsync(prefix + "next", new byte[1], default, Limit);
        Assert.Equal(prefix + "next", (await keys.ListAndWatchAsync(prefix, listing[^1].Revision + 1, Limit).FirstAsync(Limit)).Key);
        Assert.True(await plain.MoveNextAsync() && plain.Current.Key == prefix + "next");
    }

    [Fact]
    public async Task A_reader_is_told_which_messages_were_removed_before_it_reached_them()
    {
        var queue = await Session.Queues.OpenAsync("ring", new QueueOptions(MessagesMax: 3) { DropsOldest = true }, Limit);
        var early = await Session.Queues.OpenReaderAsync(queue, "early", default, Limit);
        for (var i = 0; i < 10; i++)
        {
            await queue.PublishAsync(new byte[1], default, Limit);
        }

        await queue.RemoveAsync(8, Limit);
        var late = await Session.Queues.OpenReaderAsync(queue, "late", default, Limit);
        Assert.Equal([new(0, 7), new(8, 1)], await SkippedAsync(tell => early.ReadAsync(tell, Limit)));
        Assert.Equal([new(8, 1)], await SkippedAsync(tell => late.ReadAsync(tell, Limit)));
        Assert.Equal([new(8, 1)], await SkippedAsync(tell => queue.FollowAsync(QueuePosition.Start, tell, Limit)));
        Assert.Equal([new(5, 2), new(8, 1)], await SkippedAsync(tell => queue.FollowAsync(QueuePosition.At(5), tell, Limit)));

        static async Task<List<SkippedMessages>> SkippedAsync(Func<Action<SkippedMessages>, IAsyncEnumerable<ScannedMessage>> read)
        {
            var skipped = new List<SkippedMessages>();
            Assert.Equal([7, 9], await read(skipped.Add).Take(2).Select(static one => one.Offset).ToListAsync(Limit));
            return skipped;
        }
    }

    [Fact]
    public async Task A_commit_returns_the_revision_of_its_keys()
    {
        var queue = await Session.Queues.OpenAsync("revised", default, Limit);
        var change = Session.Queues.Transaction().Put("revised", new byte[1]).Delete("absent").Publish(queue, new byte[1]);
        var result = await change.CommitWithRevisionAsync(Limit);
        Assert.Equal((await Session.Keys.GetAsync("revised", Limit))!.Revision, result.Revision);
        Assert.True(Assert.Single(result.Published).IsAccepted);
        Assert.Equal(0UL, (await Session.Queues.Transaction().Publish(queue, new byte[1]).CommitWithRevisionAsync(Limit)).Revision);
    }
}
