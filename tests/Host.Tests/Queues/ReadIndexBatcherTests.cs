using Microsoft.Extensions.Time.Testing;
using Wetware.Core;
using Wetware.Host.Consensus.Proposals;
using Wetware.Host.Consensus.Reads;
using Wetware.Host.Replication;

namespace Wetware.Host.Tests.Queues;

/// <summary>Queries that share confirmations stay linearizable.</summary>
public sealed class ReadIndexBatcherTests
{
    private readonly List<PendingRead> _rounds = [];
    private readonly FakeTimeProvider _time = new();
    private readonly ReadIndexBatcher _reads;

    public ReadIndexBatcherTests() => _reads = new((round, _) => _rounds.Add(round), TimeSpan.FromMinutes(1), _time);

    [Fact]
    public async Task A_query_never_uses_a_confirmation_from_before_it()
    {
        var (early, late) = (RunAsync(static () => { }), RunAsync(static () => Assert.Fail("it was not confirmed")));
        Assert.Single(_rounds).Complete();
        await early;
        _rounds[1].Fail(new WetwareException("no majority"));
        await Assert.ThrowsAsync<WetwareException>(() => late);
    }

    [Fact]
    public void Queries_do_not_wait_for_an_overdue_confirmation()
    {
        var answered = "";
        _ = RunAsync(() => answered += "a");
        _ = RunAsync(() => answered += "b");
        Assert.Single(_rounds);
        _time.Advance(TimeSpan.FromMilliseconds(10));
        _ = RunAsync(() => answered += "c");
        _rounds[1].Complete();
        Assert.Equal((2, "bc"), (_rounds.Count, answered));
    }

    private Task RunAsync(Action answer) => _reads.RunAsync(answer, Resumption.Alone).AsTask();
}
