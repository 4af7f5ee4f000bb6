using System.Threading.Channels;
using Wetware.Core;
using Wetware.Host.Services.Queues.Replication;

namespace Wetware.Host.Tests.Queues;

/// <summary>Queries that share confirmations stay linearizable.</summary>
public sealed class SharedReadsTests
{
    [Fact]
    public async Task A_query_never_uses_a_confirmation_from_before_it()
    {
        var (rounds, stop) = (Channel.CreateUnbounded<(Action Answer, TaskCompletionSource Done)>(), TestContext.Current.CancellationToken);
        var reads = new SharedReads(Read, TimeSpan.FromMinutes(1));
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
}
