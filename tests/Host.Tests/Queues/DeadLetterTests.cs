using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Tests.Queues;

/// <summary>Dead letters and their way back, and changes of options.</summary>
public sealed class DeadLetterTests(QueueNode shared) : IClassFixture<QueueNode>
{
    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    private QueueClient Queues => shared.Node.Session.Queues;

    [Fact]
    public async Task A_dead_letter_keeps_its_history_and_returns_whole_to_a_queue_with_keys()
    {
        var letters = await Queues.OpenAsync("whole-letters", default, Limit);
        var queue = await Queues.OpenAsync(
            "whole",
            new(Dedupe: true, AcceptedMax: 1, AttemptsMax: 2) { DeadLetters = letters.Name },
            Limit
        );
        var headers = new Dictionary<string, string>(StringComparer.Ordinal) { ["trace"] = "7" };
        await queue.PublishAsync(new byte[] { 1 }, PublishOptions.Keyed("k") with { Headers = headers, Priority = 5, Group = "g" }, Limit);
        await FailAsync(queue, 1, "first");
        await FailAsync(queue, 1, "second");

        var letter = (await Queues.DeadLettersOf(queue).ListAsync(Limit).SingleAsync(Limit)).DeadLetter!;
        Assert.True(letter is { Queue: "whole", Offset: 0, Attempts: 2, Error: "second", Group: > 0 }, $"{letter}");
        var held = await letters.ConsumeAsync(null, Limit).FirstAsync(Limit);
        Assert.Equal(letter, await held.GetDeadLetterAsync(Limit));
        Assert.Equal(new RetryResult(0, 1, 0), await Queues.DeadLettersOf(queue).RetryAllAsync(Limit));
        await held.ReleaseAsync();

        Assert.Equal(new RetryResult(1, 0, 0), await Queues.DeadLettersOf(letters).RetryAllAsync(Limit));
        await using var back = await queue.ConsumeAsync(null, Limit).FirstAsync(Limit);
        Assert.Equal((1, 1u, 5, "7"), (back.Payload.Span[0], back.Attempts, back.Priority, back.Headers["trace"]));
        Assert.Null(await back.GetDeadLetterAsync(Limit));
    }

    [Fact]
    public async Task Concurrent_retries_bring_each_letter_back_once_and_leave_those_of_others()
    {
        var letters = await Queues.OpenAsync("shared-letters", new(MessagesMax: 30), Limit);
        await letters.PublishAsync(new byte[1], default, Limit);
        await DeadAsync("shared-other", letters.Name, 4);
        var queue = await DeadAsync("shared", letters.Name, 50);
        var results = await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => Queues.DeadLettersOf(queue).RetryAllAsync(Limit)));

        Assert.Equal(50, results.Sum(static result => result.Retried));
        Assert.Equal(Enumerable.Range(0, 50), (await NumbersAsync(queue.ScanAsync(0, false, Limit))).Order());
        Assert.Equal((50UL, 5UL), ((await queue.StatsAsync(Limit)).Ready, (await letters.StatsAsync(Limit)).Ready));
        Assert.Equal(new RetryResult(0, 0, 0), await Queues.DeadLettersOf(queue).RetryAllAsync(Limit));
    }

    [Fact]
    public async Task Letters_are_selected_by_their_offsets_in_the_source_wherever_they_are()
    {
        var letters = await Queues.OpenAsync("some-letters", new(MessagesMax: 4), Limit);
        await letters.PublishAsync(new byte[1], default, Limit);
        var queue = await DeadAsync("some", letters.Name, 6);
        var dead = Queues.DeadLettersOf(queue);
        var unknown = await Assert.ThrowsAsync<WetwareException>(() => dead.RetryAsync([0, 77], Limit));
        Assert.Equal("message 77 of queue 'some' is not dead, or does not exist", unknown.Message);

        Assert.Equal(2, (await dead.RetryAsync([1, 4], Limit)).Retried);
        Assert.Equal(2, await dead.DropAsync([0, 5], Limit));
        Assert.Equal("3 2", string.Join(' ', await NumbersAsync(dead.ListAsync(Limit))));
        Assert.Equal("3 4 1", string.Join(' ', await NumbersAsync(queue.ScanAsync(0, false, Limit))));
    }

    [Fact]
    public async Task Each_page_is_a_part_of_the_listing_and_dropping_all_spares_other_queues()
    {
        var letters = await Queues.OpenAsync("paged-letters", new(MessagesMax: 6), Limit);
        await DeadAsync("paged-other", letters.Name, 2);
        var queue = await DeadAsync("paged", letters.Name, 7);
        foreach (var listed in new[] { queue, letters })
        {
            var all = await NumbersAsync(Queues.DeadLettersOf(listed).ListAsync(Limit));
            for (var skip = 0; skip < 9; skip++)
            {
                var (page, total) = await FailurePages.DeadAsync(listed, skip, count: 2, Limit);
                Assert.Equal(all.Skip(skip).Take(2), page.Select(static one => (int)one.Message.Payload.Span[0]));
                Assert.Equal(all.Length, total);
            }
        }

        Assert.Equal(7, await Queues.DeadLettersOf(queue).DropAllAsync(Limit));
        Assert.Equal(2UL, (await Queues.DescribeAsync("paged-other", Limit)).DeadLetterCount);
    }

    [Fact]
    public async Task A_full_source_loses_no_letter_and_an_update_makes_room()
    {
        await Queues.OpenAsync("full-letters", default, Limit);
        var dead = Queues.DeadLettersOf(await DeadAsync("full", "full-letters", 5));
        await Queues.UpdateAsync("full", static options => options with { MessagesMax = 2 }, Limit);
        var full = await Assert.ThrowsAsync<WetwareException>(() => dead.RetryAllAsync(Limit));
        Assert.Equal("queue 'full' is full after 2 dead letters; the others stay in queue 'full-letters'", full.Message);

        await Queues.UpdateAsync("full", static options => options with { MessagesMax = 0 }, Limit);
        Assert.Equal(3, (await dead.RetryAllAsync(Limit)).Retried);
    }

    [Fact]
    public async Task Concurrent_updates_reach_all_partitions_and_opening_names_the_differences()
    {
        await Queues.OpenPartitionedAsync("updated", 2, default, Limit);
        await Task.WhenAll(
            Queues.UpdateAsync("updated", static options => options with { AttemptsMax = 3 }, Limit),
            Queues.UpdateAsync("updated", static options => options with { RetentionMilliseconds = 7_200_000 }, Limit)
        );
        var differs = await Assert.ThrowsAsync<WetwareException>(() => Queues.OpenAsync("updated#2of2", new(AttemptsMax: 5), Limit));
        Assert.Equal(
            "queue 'updated#2of2' exists with other options: the limit on attempts is 3, not 5; the retention is 2 h, not unlimited",
            differs.Message
        );
    }

    [Fact]
    public async Task Settings_that_cannot_work_are_warned_of_at_creation_and_refused_in_an_update()
    {
        var odd = await Queues.OpenAsync("odd", new() { DeadLetters = "odd-keyed" }, Limit);
        Assert.Equal(await Queues.CheckDeadLettersAsync("odd", Limit), odd.Warnings);
        Assert.Contains("does not exist", Assert.Single(await Queues.CheckDeadLettersAsync("odd", Limit)), StringComparison.Ordinal);
        await Queues.OpenAsync("odd-keyed", new(Dedupe: true), Limit);
        Assert.Contains("deduplication", Assert.Single(await Queues.CheckDeadLettersAsync("odd-keyed", Limit)), StringComparison.Ordinal);

        await Queues.UpdateAsync("odd", static _ => default, Limit);
        Assert.Empty(await Queues.CheckDeadLettersAsync("odd", Limit));
        QueueOptions[] refused =
        [
            new(Dedupe: true),
            new() { DropsOldest = true },
            new() { DedupeMilliseconds = 1 },
            new() { DeadLetters = "odd" },
            new() { DeadLetters = "odd-keyed" },
            new() { DeadLetters = "odd-absent" },
        ];
        foreach (var options in refused)
        {
            var failure = await Assert.ThrowsAsync<WetwareException>(() => Queues.UpdateAsync("odd", _ => options, Limit));
            Assert.Equal(FailureReason.Invalid, failure.Reason);
        }
    }

    [Fact]
    public async Task Dead_letters_survive_a_split()
    {
        await Queues.OpenAsync("split-letters", new(MessagesMax: 2), Limit);
        var dead = Queues.DeadLettersOf(await DeadAsync("split", "split-letters", 3));
        var before = await dead.ListAsync(Limit).Select(static one => one.DeadLetter).ToListAsync(Limit);
        await shared.Node.Session.Groups.SplitAsync(new GroupId(1), new() { Queues = ["split"] }, TimeSpan.FromMinutes(5), Limit);

        Assert.Equal(before, await dead.ListAsync(Limit).Select(static one => one.DeadLetter).ToListAsync(Limit));
        Assert.Equal(new RetryResult(3, 0, 0), await dead.RetryAllAsync(Limit));
    }

    private static async Task<int[]> NumbersAsync(IAsyncEnumerable<ScannedMessage> messages) =>
        await messages.Select(static message => (int)message.Payload.Span[0]).ToArrayAsync(Limit);

    private static async Task FailAsync(MessageQueue queue, int count, string error)
    {
        await foreach (var lease in queue.ConsumeAsync(new() { Prefetch = count }, Limit).Take(count))
        {
            await lease.FailAsync(error, default, Limit);
        }
    }

    /// <summary>A queue whose messages have died in their order.</summary>
    private async Task<MessageQueue> DeadAsync(string name, string letters, int count)
    {
        var queue = await Queues.OpenAsync(name, new(AttemptsMax: 1) { DeadLetters = letters }, Limit);
        await Enumerable
            .Range(0, count)
            .Aggregate(Queues.Transaction(), (all, i) => all.Publish(queue, new[] { (byte)i }))
            .CommitAsync(Limit);
        await FailAsync(queue, count, "broken");
        return queue;
    }
}
