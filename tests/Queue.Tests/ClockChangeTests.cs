using Wetware.Capnp;
using Wetware.Protocol;
using Wetware.Protocol.Queues;

namespace Wetware.Queue.Tests;

/// <summary>Long stops, and clocks that were wrong.</summary>
public sealed class ClockChangeTests
{
    private const ulong Hour = 3_600_000;
    private const ulong Day = 24 * Hour;
    private const ulong Start = 1_000 * Day;
    private readonly Replica _replica = new() { Now = Start };
    private readonly QueueId _retained;
    private readonly QueueId _plain;

    public ClockChangeTests()
    {
        _replica.Do(QueueCommand.RaiseLevel(ClusterLevel.Max));
        _retained = _replica.Queue("retained", new() { RetentionMilliseconds = 7 * Day });
        _plain = _replica.Queue("plain");
        Write(1);
    }

    [Fact]
    public void A_long_stop_counts_after_the_grace_period_and_only_for_older_data()
    {
        Restart(Start + (30 * Day));
        Write(2);
        Assert.Equal((2, 2, 2), After(Hour - 1));
        Assert.Equal(_replica.Now + 1, _replica.Machine.NextDue);
        Assert.Equal((1, 1, 1), After(1));
        Assert.Equal((1, 1, 1), After((7 * Day) - Hour - 1));
        Assert.Equal((0, 0, 0), After(1));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_message_that_has_outlived_its_time_is_skipped_and_returns_only_if_the_clock_was_wrong(bool isCorrected)
    {
        _replica.Do(QueueCommand.Transact(QueueOperation.Enqueue(_plain, default) with { TimeToLiveMilliseconds = 40 * Day }));
        Restart(Start + (30 * Day));
        Write(2);

        Assert.Equal([1UL, 2], _replica.Ask(QueueQuery.Scan(_plain, 0, 10)).Entries.Select(static one => one.Offset));
        Assert.Equal([1UL, 2], Leased());
        Assert.Single(_replica.Lease(_retained, 1));
        Assert.True(_replica.Stats(_plain) is { Delayed: 1, Dropped: 0 });

        Restart(isCorrected ? Start + Hour : _replica.Now + Hour);
        Assert.Equal(isCorrected, Leased().Contains(0UL));
        Assert.Equal(isCorrected ? 0UL : 1, _replica.Stats(_plain).Dropped);

        List<ulong> Leased() => [.. _replica.Lease(_plain, 10).Select(static one => one.Token.Offset)];
    }

    [Fact]
    public void A_clock_that_is_corrected_in_time_costs_nothing()
    {
        Restart(Start + (30 * Day));
        Restart(Start + Hour);
        Assert.Equal(Start, _replica.Ask(QueueQuery.Stats(_retained)).Stats.Oldest);
        Assert.Equal(Start + (7 * Day), _replica.Ask(QueueQuery.Get(new byte[] { 1 })).Keys[0].Expires);
        Assert.Equal((1, 1, 1), After((7 * Day) - Hour - 1));
        Assert.Equal((0, 0, 0), After(1));
    }

    [Fact]
    public void A_date_means_that_date_whatever_becomes_of_the_offset()
    {
        var dated = _replica.Queue("dated");
        Schedule(Start + (40 * Day));
        Restart(Start + (30 * Day));
        Restart(Start);
        Schedule(Start + (7 * Day));
        Restart(Start + Day);
        Assert.Equal([0UL, 1, 1, 2], new[] { (6 * Day) - 1, 1UL, (33 * Day) - 1, 1UL }.Select(ReadyAfter));

        void Schedule(ulong date) =>
            _replica.Do(QueueCommand.Transact(QueueOperation.Enqueue(dated, default, date) with { IsScheduled = true }));

        ulong ReadyAfter(ulong time)
        {
            After(time);
            return _replica.Stats(dated).Ready;
        }
    }

    [Fact]
    public void A_dated_message_that_would_expire_first_is_delivered_if_its_date_comes_sooner()
    {
        Restart(Start + (30 * Day));
        Restart(Start);
        var dated = ScheduleExpiring(Start + (10 * Day), timeToLive: 7 * Day);
        Restart(Start + (5 * Day));
        After((5 * Day) - 1);
        Assert.True(_replica.Stats(dated) is { Delayed: 1, Ready: 0 });
        After(1);
        Assert.Single(_replica.Lease(dated));
    }

    [Fact]
    public void A_dated_message_whose_expiry_is_postponed_is_not_delivered_early()
    {
        var dated = ScheduleExpiring(Start + (40 * Day), timeToLive: 7 * Day);
        Restart(Start + (30 * Day));
        After(Hour - 1);
        Assert.Empty(_replica.Lease(dated));
        Assert.True(_replica.Stats(dated) is { Delayed: 1, Dropped: 0 });
        After(1);
        Assert.True(_replica.Stats(dated) is { Delayed: 0, Dropped: 1 });
    }

    private QueueId ScheduleExpiring(ulong date, ulong timeToLive)
    {
        var queue = _replica.Queue("dated");
        var enqueue = QueueOperation.Enqueue(queue, default, date) with { IsScheduled = true, TimeToLiveMilliseconds = timeToLive };
        _replica.Do(QueueCommand.Transact(enqueue));
        return queue;
    }

    private void Write(byte key) =>
        _replica.Do(
            QueueCommand.Transact(
                QueueOperation.Enqueue(_retained, default),
                QueueOperation.Enqueue(_plain, default) with
                {
                    TimeToLiveMilliseconds = 7 * Day,
                },
                QueueOperation.Put(new[] { key }, new byte[2_000], 7 * Day)
            )
        );

    private void Restart(ulong date)
    {
        using var builder = new MessageBuilder();
        var wire = builder.InitRoot<Protocol.Queues.Generated.Command.Builder>().InitSetDate();
        (wire.Date, wire.Started, wire.Grace) = (date, date, Hour);
        Assert.Equal(QueueStatus.Ok, _replica.Apply(Math.Max(date, _replica.Now), builder.ToArray()).Status);
    }

    private (int Retained, int Plain, int Keys) After(ulong time)
    {
        _replica.Reincarnate();
        _replica.Now += time;
        _replica.Do(QueueCommand.Tick);
        return ((int)_replica.Stats(_retained).Ready, (int)_replica.Stats(_plain).Ready, _replica.Machine.KeyCount);
    }
}
