using FsCheck.Fluent;
using Wetware.Protocol.Queues;
using Wetware.Testing;

namespace Wetware.Queue.Tests;

/// <summary>
/// Lanes are parts of a queue with their own rate limits, such as the hosts of a crawl. They take turns, and each keeps its rate.
/// </summary>
public sealed class LaneTests
{
    private readonly Replica _replica = new();

    [Fact]
    public void Lanes_take_turns_and_priorities_count_within_one()
    {
        var queue = _replica.Queue("q", Options(0));
        Do(Add(queue, 1, 10), Add(queue, 1, 11), Add(queue, 1, 12) with { Priority = 5 }, Add(queue, 2, 20), Add(queue, 2, 21));
        Assert.Equal([12, 20, 10, 21, 11], Enumerable.Range(0, 5).Select(_ => Take(queue)));
    }

    [Fact]
    public void A_free_consumer_goes_to_the_lane_with_the_fewest_leases()
    {
        var queue = _replica.Queue("q", Options(0));
        Do(Add(queue, 1, 10), Add(queue, 1, 11), QueueOperation.Pace(queue, new(1, 8, 0)));
        Assert.Single(_replica.Lease(queue));
        Do(Add(queue, 2, 20), Add(queue, 2, 21));
        Assert.Equal([20, 21, 11], Enumerable.Range(0, 3).Select(_ => Take(queue)));
    }

    [Fact]
    public void A_rest_holds_back_the_group_in_all_queues_and_nothing_else()
    {
        var (queue, other) = (_replica.Queue("q", Options(0)), _replica.Queue("r", Options(0)));
        Do(Add(queue, 1, 10), Add(queue, 2, 20), QueueOperation.Pace(queue, new(1, 1, 0, 5000)), Add(other, 1, 10));
        Assert.Equal((20, -1, -1), (Take(queue), Take(queue), Take(other)));
        Assert.Equal(_replica.Now + 5001, _replica.Machine.NextDue);
        _replica.Now += 5001;
        Assert.Equal((10, 10), (Take(queue), Take(other)));
    }

    [Theory]
    [InlineData(1000, -1)]
    [InlineData(3_600_000, 20)]
    public void A_new_lane_waits_for_that_of_another_queue_unless_its_delay_is_very_long(uint delay, int taken)
    {
        var (queue, other) = (_replica.Queue("q", Options(delay)), _replica.Queue("r", Options(0)));
        Do(Add(queue, 1, 10));
        Assert.Single(_replica.Lease(queue));
        Do(Add(other, 1, 20));
        Assert.Equal(taken, Take(other));
    }

    [Fact]
    public void Any_number_of_queues_take_turns_although_the_first_always_asks_first()
    {
        QueueId[] queues = [.. "abcd".Select(name => _replica.Queue($"{name}", Options(300)))];
        Do([
            .. from queue in queues.Index() from key in Enumerable.Range(0, 3) select Add(queue.Item, 1, (byte)((10 * key) + queue.Index)),
        ]);
        var taken = new List<int>();
        for (; taken.Count < 12; _replica.Now = _replica.Machine.NextDue)
        {
            taken.AddRange(queues.Select(Take).Where(static key => key >= 0));
            _replica.Reincarnate();
        }

        Assert.Equal([0, 1, 2, 3, 10, 11, 12, 13, 20, 21, 22, 23], taken);
    }

    [Fact]
    public void A_paused_queue_gets_no_turns_until_it_resumes()
    {
        var (queue, other) = (_replica.Queue("q", Options(100)), _replica.Queue("r", Options(5000)));
        Do(Add(queue, 1, 10), Add(queue, 1, 11), Add(queue, 1, 12), Add(other, 1, 20), Pause(true));
        _replica.Reincarnate();
        Assert.Equal(10, Take(queue));
        _replica.Now += 101;
        Do(Pause(false));
        Assert.Equal(11, Take(queue));
        _replica.Now += 5001;
        Assert.Equal((-1, 20), (Take(queue), Take(other)));

        QueueOperation Pause(bool isPaused) => QueueOperation.Pace(other, new(0, 0, 0) { IsPaused = isPaused });
    }

    [Fact]
    public void A_lane_with_a_very_long_delay_gets_its_turns_and_holds_up_no_other()
    {
        var (queue, slow) = (_replica.Queue("q", Options(1000)), _replica.Queue("r", Options(60_000)));
        Do([.. Enumerable.Range(0, 200).Select(i => Add(queue, 1, (byte)i)), .. Enumerable.Range(0, 9).Select(i => Add(slow, 1, (byte)i))]);
        for (var end = _replica.Now + 130_000; _replica.Now < end; _replica.Now = _replica.Machine.NextDue)
        {
            _ = (Take(queue), Take(slow));
        }

        Assert.Equal(3UL, _replica.Stats(slow).Acked);
        Assert.InRange(_replica.Stats(queue).Acked, 120UL, 130UL);
    }

    [Fact]
    public void Held_messages_wait_until_all_others_have_left_in_an_earlier_command()
    {
        var queue = _replica.Queue("q", Options(0));
        Do(Add(queue, 1, 10), Add(queue, 2, 20), Held(2, 21), Held(2, 21), Held(3, 30));
        var slow = Assert.Single(_replica.Lease(queue));
        Assert.Equal((20, -1), (Take(queue), Take(queue)));
        _replica.Reincarnate();
        Do(QueueOperation.Ack(queue, slow.Token), Held(3, 31));
        Do(Held(1, 11));
        Assert.Equal([30, 21, 31, 11, -1], Enumerable.Range(0, 5).Select(_ => Take(queue)));

        QueueOperation Held(ulong lane, byte key) => Add(queue, lane, key) with { IsHeld = true };
    }

    [Fact]
    public void Limits_count_keys()
    {
        var queue = _replica.Queue("q", new QueueOptions(Dedupe: true, AcceptedMax: 3) { Lanes = new(0, AcceptedMax: 2) });
        var keyless = QueueOperation.Enqueue(queue, new byte[1]) with { Group = 1 };
        var reply = Do(Add(queue, 1, 1), keyless, Add(queue, 1, 2), Add(queue, 1, 3), Add(queue, 2, 4), Add(queue, 2, 5), keyless);
        Assert.Equal([3, 5], reply.Outcomes.Index().Where(one => one.Item.Outcome != OperationOutcome.Done).Select(one => one.Index));
    }

    [Fact]
    public void Clients_cannot_create_lanes() =>
        Assert.Equal(
            QueueStatus.Malformed,
            _replica.Apply(QueueCodec.ForAccount(Replica.Encode(QueueCommand.CreateQueue("q", Options(0))), account: 7)).Status
        );

    [Fact]
    public void Gaps_hold_and_nothing_is_lost_on_a_replica_that_is_restored_at_any_time() =>
        Property.Check(Gen.Choose(0, 9).Zip(Gen.Choose(0, 255)), steps => new Run().Play(steps), cases: 60, steps: 200);

    private static QueueOptions Options(uint delay) => new(Dedupe: true) { Lanes = new(delay, 0), IsPacked = true };

    private static QueueOperation Add(QueueId queue, ulong lane, byte key) =>
        QueueOperation.Enqueue(queue, new[] { key }, new[] { key }) with
        {
            Group = lane,
        };

    private QueueReply Do(params QueueOperation[] operations) => _replica.Do(QueueCommand.Transact(operations));

    private int Take(QueueId queue)
    {
        if (_replica.Lease(queue) is not [var message])
        {
            return -1;
        }

        Do(QueueOperation.Ack(queue, message.Token));
        return message.Payload.Span[0];
    }

    /// <summary>Two queues with three lanes each. Lane 0 changes its pace, and the others keep their delay.</summary>
    private sealed class Run
    {
        private const uint Delay = 20;
        private readonly Replica _one = new();
        private readonly Replica _restored = new();
        private readonly List<(QueueId Queue, LeasedMessage Message)> _held = [];
        private readonly ulong[] _ends = new ulong[3];

        public void Play((int Kind, int Value)[] steps)
        {
            QueueId[] queues = [.. "qr".Select(name => Do(QueueCommand.CreateQueue($"{name}", Options(Delay))).Queue)];
            foreach (var (kind, value) in steps)
            {
                var queue = queues[value % 2];
                Step(queue, kind, value);
                var answer = _restored.Ask(QueueQuery.Lanes(queue, 3));
                Assert.Equal(_one.Stats(queue), answer.Stats);
                Assert.Equal(answer.Lanes!.Accepted, answer.Stats.Acked + (ulong)answer.Lanes.Largest.Sum(lane => lane.Open));
            }

            Assert.Equal(QueueStatus.Ok, Do(QueueCommand.DeleteQueue(queues[0])).Status);
            Array.Clear(_ends);
            for (var turns = 0; _one.Stats(queues[1]).Open > 0; turns++)
            {
                Assert.True(turns < 1000, "a lane is stuck");
                _one.Now = Math.Max(_one.Now, _one.Machine.NextDue);
                _held.Clear();
                Lease(queues[1], 1);
                End(0, isDone: true);
            }
        }

        private void Step(QueueId queue, int kind, int value)
        {
            switch (kind)
            {
                case 0 or 1:
                    Do(
                        QueueCommand.Transact(
                            Add(queue, (ulong)value % 3, (byte)value) with
                            {
                                Priority = (byte)(value >> 5),
                                IsHeld = kind == 1 && value % 5 < 2,
                            }
                        )
                    );
                    break;
                case 2 or 3:
                    Lease(queue, 1 + (value >> 6));
                    break;
                case 4 or 5:
                    End(value, isDone: kind == 4);
                    break;
                case 6:
                    var pace = new LaneRateLimit(0, (uint)value % 5, (uint)value & 4, (uint)value & 8, [1]) { IsPaused = value % 3 == 0 };
                    Do(QueueCommand.Transact(QueueOperation.Pace(queue, pace)));
                    break;
                case 7:
                    _restored.Reincarnate();
                    break;
                default:
                    _one.Now += (ulong)value / 8;
                    break;
            }
        }

        private void Lease(QueueId queue, int count)
        {
            foreach (var message in Do(QueueCommand.Lease(queue, count, 50)).Messages)
            {
                var lane = message.Payload.Span[0] % 3;
                Assert.True(lane == 0 || _one.Now > _ends[lane] + Delay, "the gap is too short");
                _ends[lane] = message.Deadline;
                _held.Add((queue, message));
            }
        }

        private void End(int value, bool isDone)
        {
            if (_held.Count == 0)
            {
                return;
            }

            var (queue, message) = _held[value % _held.Count];
            _held.RemoveAt(value % _held.Count);
            var end = isDone ? QueueOperation.Ack(queue, message.Token) : QueueOperation.Nack(queue, message.Token, (uint)value & 16);
            if (Do(QueueCommand.Transact(end)).Status == QueueStatus.Ok)
            {
                _ends[message.Payload.Span[0] % 3] = _one.Now;
            }
        }

        private QueueReply Do(QueueCommand command)
        {
            _restored.Now = _one.Now;
            _restored.Do(command);
            var reply = _one.Do(command);
            Assert.Equal(_one.LastReply, _restored.LastReply);
            Assert.Equal((_one.Machine.Digest, _one.Machine.NextDue), (_restored.Machine.Digest, _restored.Machine.NextDue));
            return reply;
        }
    }
}
