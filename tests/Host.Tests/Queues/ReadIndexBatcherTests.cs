using System.Threading.Channels;
using Microsoft.Extensions.Time.Testing;
using Wetware.Core;
using Wetware.Host.Services.Queues.Replication;

namespace Wetware.Host.Tests.Queues;

/// <summary>Queries that share confirmations stay linearizable.</summary>
public sealed class ReadIndexBatcherTests
{
    [Fact]
    public async Task A_query_never_uses_a_confirmation_from_before_it()
    {
        var (rounds, stop) = (Channel.CreateUnbounded<(Action Answer, TaskCompletionSource Done)>(), TestContext.Current.CancellationToken);
        var reads = new ReadIndexBatcher(Read, TimeSpan.FromMinutes(1), new FakeTimeProvider());
        var (early, late) = (reads.RunAsync(static () => { }), reads.RunAsync(static () => Assert.Fail("it was not confirmed")));
        var (answer, done) = await rounds.Reader.ReadAsync(stop);
        answer();
        done.SetResult();
        await early;
        (await rounds.Reader.ReadAsync(stop)).Done.SetException(new WetwareException("no majority"));
        await Assert.ThrowsAsync<WetwareException>(() => late);

        Task Read(TimeSpan time, Action action)
        {
            var round = new TaskCompletionSource();
            rounds.Writer.TryWrite((action, round));
            return round.Task;
        }
    }

    [Fact]
    public void Queries_do_not_wait_for_an_overdue_confirmation()
    {
        var (time, rounds, answered) = (new FakeTimeProvider(), new List<Action>(), "");
        var reads = new ReadIndexBatcher(Read, TimeSpan.FromMinutes(1), time);
        _ = reads.RunAsync(() => answered += "a");
        _ = reads.RunAsync(() => answered += "b");
        Assert.Single(rounds);
        time.Advance(TimeSpan.FromMilliseconds(10));
        _ = reads.RunAsync(() => answered += "c");
        rounds[1]();
        Assert.Equal((2, "bc"), (rounds.Count, answered));

        Task Read(TimeSpan left, Action action)
        {
            rounds.Add(action);
            return new TaskCompletionSource().Task;
        }
    }
}
