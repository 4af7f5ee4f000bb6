using Wetware.Client;
using Wetware.Protocol.Queues;
using static Wetware.Core.FailureReason;

namespace Wetware.Cli.Tests.Contract;

/// <summary>The guarantees of a healthy cluster, through the embedded session, a client, HTTP and ww.</summary>
[Long]
public sealed class ContractTests(Entries entries) : IClassFixture<Entries>
{
    private static readonly TimeSpan s_long = TimeSpan.FromHours(1);
    private static readonly TimeSpan s_short = TimeSpan.FromMilliseconds(100);

    private WetwareSession Session => entries.Cluster.Session;

    [Fact]
    public Task A_queue_keeps_its_order_its_dedupe_keys_and_its_limit() =>
        entries.EachAsync<Entry>(
            async (entry, name) =>
            {
                Assert.True(await entry.PublishAsync(name, "first", "a"));
                Assert.False(await entry.PublishAsync(name, "again", "a"));
                Assert.True(await entry.PublishAsync(name, "second", "b"));
                await entry.FailsAsync(entry.PublishAsync(name, "third", "c"), Exhausted);
                Assert.Equal("first", await entry.TakeAsync(name));
                await entry.PurgeAsync(name);
                Assert.True(await entries.StatsAsync(name) is { Accepted: 2, Acked: 1, Open: 0 });
                await entry.FailsAsync(entry.PurgeAsync("absent"), NotFound);
            },
            new(Dedupe: true, MessagesMax: 2)
        );

    [Fact]
    public async Task A_dead_letter_keeps_its_error_and_can_return() =>
        await entries.EachAsync<Entry>(
            async (entry, name) =>
            {
                var worker = entry as ProgramEntry ?? entries.Embedded;
                await entry.SetAttemptsAsync(name, 1);
                await worker.PublishAsync(name, "job");
                await worker.FailAsync((await worker.ReceiveAsync(name, s_long))[0], "boom");
                Assert.Contains("boom", await entry.DeadLettersAsync(name), StringComparison.Ordinal);
                await entry.RetryDeadLettersAsync(name);
                Assert.Equal("job", await worker.TakeAsync(name));
            },
            new(AttemptsMax: 9) { DeadLetters = await entries.NewQueueAsync() }
        );

    [Fact]
    public Task A_poison_message_dies_without_the_rest_of_its_batch() =>
        entries.EachAsync<ProgramEntry>(
            async (entry, name) =>
            {
                await Task.WhenAll("abc".Select(text => entry.PublishAsync(name, $"{text}")));
                for (var crash = 1UL; crash <= 2; crash++)
                {
                    Assert.Equal(3, (await entry.ReceiveAsync(name, s_short, max: 10)).Length);
                    await Eventually.ReturnsAsync(() => entries.StatsAsync(name), stats => stats.Expired == 3 * crash);
                }

                Assert.Single(await entry.ReceiveAsync(name, s_short, max: 10));
                var end = await Eventually.ReturnsAsync(() => entries.StatsAsync(name), static stats => stats.Expired == 7);
                Assert.Equal((1UL, 2UL), (end.Dead, end.Ready));
            },
            new(AttemptsMax: 1)
        );

    [Fact]
    public Task A_transaction_has_all_its_effects_or_none() =>
        entries.EachAsync<ProgramEntry>(
            async (entry, name) =>
            {
                await entry.PublishAsync(name, "job");
                var (lost, job) = ((await entry.ReceiveAsync(name, s_short))[0], (await entry.ReceiveAsync(name, s_long))[0]);
                await entry.FailsAsync(entry.CommitAsync(new(lost, name, name)), Conflict);
                foreach (var limit in (QueueOptions[])[new(MessagesMax: 1), new(AcceptedMax: 1)])
                {
                    var full = await entries.NewQueueAsync(limit);
                    await entry.PublishAsync(full, "earlier");
                    await entry.FailsAsync(entry.CommitAsync(new(job, full, name), name), Exhausted);
                }

                await entry.FailsAsync(entry.GetAsync(name), NotFound);
                var (revision, _) = await entry.CommitAsync(new(job, name, name), name);
                Assert.Equal(("result", revision), await entry.GetAsync(name));
                Assert.True(await entries.StatsAsync(name) is { Accepted: 2, Acked: 1 });
            }
        );

    [Fact]
    public Task A_key_changes_only_from_the_expected_revision_and_a_watch_sees_that() =>
        entries.EachAsync<Entry>(
            async (entry, name) =>
            {
                await entry.PutAsync(name, "old", revision: 0);
                await using var watch = entry.WatchAsync(name).GetAsyncEnumerator();
                Assert.Equal("old", await NextAsync(watch));
                var (_, revision) = await entry.GetAsync(name);
                await entry.FailsAsync(entry.PutAsync(name, "wrong", revision + 1), Conflict);
                await entry.FailsAsync(entry.PutAsync(name, new string('x', QueueLimits.ValueBytesMax + 1)), TooLarge);
                await entry.PutAsync(name, "new", revision);
                Assert.Equal("new", await NextAsync(watch));
            }
        );

    [Fact]
    public Task A_lock_has_one_holder_and_rising_tokens() =>
        entries.EachAsync<Entry>(
            async (entry, name) =>
            {
                var first = await Session.Locks.AcquireAsync(name, new() { TimeToLive = s_long });
                await entry.FailsAsync(entry.PassLockAsync(name, waitSeconds: 0), Conflict);
                var second = entry.PassLockAsync(name, waitSeconds: 60);
                await Eventually.TrueAsync(async () => await Session.Keys.ListAsync($"locks/{name}/").CountAsync() == 2);
                Assert.False(second.IsCompleted);
                await first.DisposeAsync();
                Assert.True(await second > first.FencingToken);
                Assert.Empty(await Session.Locks.GetHoldersAsync(name));
            }
        );

    [Fact]
    public Task A_log_appends_at_the_expected_offset_and_is_followed() =>
        entries.EachAsync<Entry>(
            async (entry, name) =>
            {
                var writer = entry as ProgramEntry ?? entries.Embedded;
                Assert.Equal((0UL, 1UL), (await writer.AppendAsync(name, "a", 0), await writer.AppendAsync(name, "b", 1)));
                await writer.FailsAsync(writer.AppendAsync(name, "late", 1), Conflict);
                await writer.FailsAsync(writer.TrimAsync(name, 3), Invalid);
                await writer.TrimAsync(name, 1);
                await using var reader = entry.FollowAsync(name, 0).GetAsyncEnumerator();
                Assert.Equal("b", await NextAsync(reader));
                await writer.AppendAsync(name, "c", 2);
                Assert.Equal("c", await NextAsync(reader));
            }
        );

    [Fact]
    public Task A_repeat_through_any_entry_gets_the_first_result() =>
        entries.EachAsync<ProgramEntry>(
            async (entry, name) =>
            {
                var parts = await Session.Queues.OpenPartitionedAsync(name + "-parts", 3);
                var offset = await entry.PublishOnceAsync(parts.Name, "text", name + "1");
                var (revision, isReplayed) = await entry.CommitAsync(new(PublishTo: name, Create: name), name + "2");
                var sum = await entry.ExecuteAsync("abc", name + "3");
                await entry.FailsAsync(entry.CreateOnceAsync(name, name + "4"), Conflict);
                await Session.Keys.DeleteAsync(name);
                Assert.False(isReplayed);
                foreach (var other in entries.All.Values.OfType<ProgramEntry>())
                {
                    Assert.Equal(offset, await other.PublishOnceAsync(parts.Name, "text", name + "1"));
                    Assert.Equal((revision, true), await other.CommitAsync(new(PublishTo: name, Create: name), name + "2"));
                    Assert.Equal(sum, await other.ExecuteAsync("abc", name + "3"));
                    await other.FailsAsync(other.CreateOnceAsync(name, name + "4"), Conflict);
                    await other.FailsAsync(other.PublishOnceAsync(parts.Name, "another", name + "1"), Conflict);
                    await other.FailsAsync(other.ExecuteAsync("another", name + "3"), Conflict);
                    await other.FailsAsync(other.ExecuteAsync("", name + "5"), Invalid);
                }

                await entry.FailsAsync(entry.GetAsync(name), NotFound);
                Assert.Equal(
                    2,
                    (await Session.Queues.ListAsync())
                        .Where(one => one.Name.StartsWith(name, StringComparison.Ordinal))
                        .Sum(static one => (int)one.Stats.Accepted)
                );
            }
        );

    [Fact]
    public async Task An_idempotency_key_costs_no_commit_of_its_own()
    {
        const int Requests = 40;
        var queue = await entries.NewQueueAsync();
        foreach (var entry in entries.All.Values.OfType<ProgramEntry>())
        {
            var before = await CommitsAsync();
            for (var i = 0; i < Requests / 4; i++)
            {
                await entry.PublishOnceAsync(queue, "text", $"{Guid.NewGuid()}");
                await entry.TakeAsync(queue);
                await entry.CreateOnceAsync($"{Guid.NewGuid()}", $"{Guid.NewGuid()}");
            }

            // The cluster has a few commands of its own, but fewer than one for each round.
            Assert.InRange(await CommitsAsync() - before, Requests - 1, Requests + (Requests / 4) - 2);
        }

        async Task<long> CommitsAsync() => (long)(await entries.Cluster.GetLeaderAsync()).Groups[0].Commit.Value;
    }

    internal static async Task<string> NextAsync(IAsyncEnumerator<string> stream)
    {
        Assert.True(await stream.MoveNextAsync());
        return stream.Current;
    }
}
