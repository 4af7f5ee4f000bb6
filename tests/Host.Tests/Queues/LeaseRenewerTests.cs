using System.Runtime.CompilerServices;
using Microsoft.Extensions.Time.Testing;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Tests.Queues;

/// <summary>The renewal of leases, on a clock that the tests move. The queue answers at once, so each round ends within a move.</summary>
public sealed class LeaseRenewerTests : IQueueCommands
{
    private readonly FakeTimeProvider _time = new();
    private readonly List<ulong> _extended = [];
    private readonly LeaseRenewer _renewer;
    private Func<ulong, QueueStatus> _answer = static _ => QueueStatus.Ok;

    public LeaseRenewerTests() => _renewer = new(this, new QueueId(1), TimeSpan.FromSeconds(30), _time);

    [Fact]
    public void A_lease_that_is_referenced_is_extended_after_its_consumer_has_ended()
    {
        var holder = Add(1);
        _renewer.Complete();
        GC.Collect();
        Wait(9);
        Assert.Empty(_extended);
        Wait(91);
        Assert.Equal((10, false), (_extended.Count, holder.IsLost));
    }

    [Fact]
    public void A_lease_that_nothing_refers_to_is_not_extended()
    {
        var kept = Add(1);
        AddAndForget(2);
        GC.Collect();
        Wait(20);
        Assert.Equal([1, 1], _extended);
        Assert.False(kept.IsLost);
    }

    [Fact]
    public void No_lease_waits_longer_than_a_third()
    {
        var first = Add(1);
        Wait(8);
        var second = Add(2);
        Wait(10);
        Assert.Contains(2UL, _extended);
        Assert.False(first.IsLost || second.IsLost);
    }

    [Fact]
    public void Only_the_lease_that_the_queue_refuses_is_lost()
    {
        var (first, second, ended) = (Add(1), Add(2), Add(3));
        _renewer.Remove(new(3, 1));
        _answer = static offset => offset == 1 ? QueueStatus.Ok : QueueStatus.LeaseLost;
        Wait(20);
        Assert.Equal((false, true, false), (first.IsLost, second.IsLost, ended.IsLost));
        Assert.Equal([1UL, 1UL, 2UL], _extended.Order());
    }

    [Fact]
    public void Without_a_quorum_a_lease_is_lost_when_its_time_is_over_and_not_before()
    {
        var holder = Add(1);
        _answer = static _ => throw new WetwareException(FailureReason.Unavailable, "no quorum");
        Wait(29);
        Assert.False(holder.IsLost);
        Wait(1);
        Assert.True(holder.IsLost);
    }

    [Fact]
    public void A_lease_that_outlives_its_loop_by_its_visibility_is_reported_once()
    {
        var (kept, acked) = (Add(1), Add(2));
        Wait(100);
        Assert.True(_renewer.Leave());
        Wait(29);
        _renewer.Remove(new(2, 1));
        Assert.Equal(0, kept.Reports);
        Wait(100);
        Assert.Equal((1, 0, false), (kept.Reports, acked.Reports, kept.IsLost));
    }

    [Fact]
    public void All_leases_are_lost_at_once_when_their_client_closes()
    {
        using var closed = new CancellationTokenSource();
        var renewer = new LeaseRenewer(this, new QueueId(1), TimeSpan.FromSeconds(30), _time) { Closed = closed.Token };
        var (early, late) = (new Holder(), new Holder());
        renewer.Add(new(1, 1), early);
        closed.Cancel();
        renewer.Add(new(2, 1), late);
        Assert.True(early.IsLost && late.IsLost);
        Wait(30);
        Assert.Empty(_extended);
    }

    [Fact]
    public void A_fault_in_the_timer_is_reported_and_its_leases_are_lost()
    {
        var reported = new List<Exception>();
        var renewer = new LeaseRenewer(this, new QueueId(1), TimeSpan.FromSeconds(30), _time) { Report = reported.Add };
        var holder = new Holder { Fault = new InvalidOperationException() };
        renewer.Add(new(1, 1), holder);
        renewer.Leave();
        Wait(40);
        Assert.Equal([holder.Fault], reported);
        Assert.True(holder.IsLost);
    }

    ValueTask<QueueReply> IQueueCommands.ExecuteAsync(QueueCommand command, CancellationToken cancellationToken)
    {
        _extended.Add(command.Operations[0].Token.Offset);
        return new(new QueueReply { Status = _answer(_extended[^1]) });
    }

    private void Wait(int seconds)
    {
        for (var i = 0; i < seconds; i++)
        {
            _time.Advance(TimeSpan.FromSeconds(1));
        }
    }

    private Holder Add(ulong offset)
    {
        var holder = new Holder();
        _renewer.Add(new(offset, 1), holder);
        return holder;
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private void AddAndForget(ulong offset) => Add(offset);

    private sealed class Holder : ILeaseHolder
    {
        public bool IsLost { get; private set; }

        public int Reports { get; private set; }

        public Exception? Fault { get; init; }

        public void OnLost() => IsLost = true;

        public void OnOutlived() => Reports += Fault is null ? 1 : throw Fault;
    }
}
