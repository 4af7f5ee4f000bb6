using System.Buffers.Binary;
using FsCheck;
using FsCheck.Fluent;
using Wetware.Capnp;
using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Property = Wetware.Testing.Property;
using Wire = Wetware.Protocol.Queues.Generated;

namespace Wetware.Queue.Tests;

/// <summary>
/// Runs (consecutive publishes to one queue, encoded as one operation) and ranges of acks have the effect of their single operations.
/// </summary>
public sealed class RunTests
{
    private static readonly QueueOptions[] s_options =
    [
        default,
        new(Dedupe: false, AcceptedMax: 400),
        new(Dedupe: false, AttemptsMax: 1) { DeadLetters = "q0" },
        new(Dedupe: false, MessagesMax: 300),
        new(Dedupe: false, MessagesMax: 100) { DropsOldest = true },
        new() { BytesMax = 150 },
        new() { RetentionMilliseconds = 3_000 },
        new(Dedupe: true),
    ];

    public enum Verb
    {
        Publish,
        Lease,
        Ack,
        AckAndPublish,
        Wait,
        Restart,
    }

    public static TheoryData<string, string> Faults =>
        new()
        {
            { "no messages", "1 to 8192 messages" },
            { "too many", "1 to 8192 messages" },
            { "fewer sizes", "one size and one checksum" },
            { "fewer checksums", "one size and one checksum" },
            { "short bytes", "larger than its bytes" },
            { "long bytes", "after its last message" },
            { "long headers", "do not fit" },
            { "empty headers", "do not fit" },
        };

    private static Gen<Step> Steps =>
        from verb in Gen.Elements(Verb.Publish, Verb.Publish, Verb.Lease, Verb.Lease, Verb.Ack, Verb.AckAndPublish, Verb.Wait, Verb.Restart)
        from queue in Gen.Frequency((3, Gen.Constant(0)), (5, Gen.Choose(0, s_options.Length)))
        from count in Gen.Elements(1, 2, 3, 40, 300, 600)
        from seed in Gen.Choose(0, int.MaxValue)
        select new Step(verb, queue + 1, count, seed);

    [Fact]
    public void Runs_and_single_operations_give_the_same_replies_offsets_and_states() =>
        Property.Check(Steps, Compare, cases: 60, steps: 40);

    [Fact]
    public void A_run_has_eight_bytes_for_each_message_beside_its_payload()
    {
        var publish = QueueOperation.Enqueue(new(1), new byte[256]);

        var (few, many) = (Join([.. Enumerable.Repeat(publish, 2)]), Join([.. Enumerable.Repeat(publish, 102)]));

        // The thread's builder keeps its size from earlier commands. If a command outgrows it, each further segment takes two words.
        Assert.InRange(many.Length - few.Length - (100 * (256 + 8)), -48, 48);
    }

    [Fact]
    public void Messages_with_different_headers_or_none_share_one_run()
    {
        var bare = QueueOperation.Enqueue(new(1), new byte[1]);
        using var message = new MessageReader();

        message.Open(Join([bare, bare with { Headers = new byte[8] }, bare with { Headers = new byte[16] }, bare]));

        var first = message.GetRoot<Wire.Command.Reader>().Transact[0];
        Assert.Equal(Wire.Operation.Which.Run, first.Which);
        Assert.Equal(4, new RunReader(first.Run).Count);
    }

    [Theory]
    [MemberData(nameof(Faults))]
    public void A_malformed_run_is_refused_and_changes_nothing(string fault, string reason)
    {
        var replica = NewReplica(ClusterLevel.Eighth);
        var bytes = Malformed(fault);

        var reply = replica.Apply(bytes);

        Assert.Equal((QueueStatus.Malformed, 1), (reply.Status, reply.Failed));
        Assert.Equal(0UL, replica.Stats(new(1)).Accepted);
        using var message = new MessageReader();
        message.Open(bytes);
        var refusal = Assert.Throws<DecodeException>(() => new RunReader(message.GetRoot<Wire.Command.Reader>().Transact[1].Run).Count);
        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_messages_of_runs_count_towards_the_limit_of_a_transaction()
    {
        var replica = NewReplica(ClusterLevel.Eighth);
        var publish = QueueOperation.Enqueue(new(1), new byte[1]);

        var most = replica.Apply(Join([.. Enumerable.Repeat(publish, QueueLimits.OperationsMax)]));
        var more = replica.Apply(Join([.. Enumerable.Repeat(publish, QueueLimits.OperationsMax + 2)]));

        Assert.Equal((QueueLimits.OperationsMax, QueueStatus.Malformed), (most.Outcomes.Count, more.Status));
        Assert.Equal((ulong)QueueLimits.OperationsMax, replica.Stats(new(1)).Accepted);
    }

    [Fact]
    public void A_group_below_level_8_refuses_runs_and_ranges_as_an_earlier_release_does()
    {
        var replica = NewReplica(ClusterLevel.Seventh);
        var publish = QueueOperation.Enqueue(new(1), new byte[1]);
        replica.Do(QueueCommand.Transact(publish, publish));
        QueueOperation[] acks = [.. replica.Lease(new(1), 2).Select(static one => QueueOperation.Ack(new(1), one.Token))];

        Assert.Equal(QueueStatus.Malformed, replica.Apply(Join([publish, publish])).Status);
        Assert.Equal(QueueStatus.Malformed, replica.Apply(Join(acks)).Status);
        Assert.Equal((2UL, 2UL), (replica.Stats(new(1)).Accepted, replica.Stats(new(1)).Leased));
    }

    [Fact]
    public void A_replica_that_has_not_proposed_a_lease_reads_no_payload_and_has_the_same_state()
    {
        var (leader, follower) = (NewReplica(ClusterLevel.Eighth), NewReplica(ClusterLevel.Eighth));
        foreach (var replica in new[] { leader, follower })
        {
            replica.Do(QueueCommand.OpenSession);
            replica.Do(QueueCommand.Transact(QueueOperation.Enqueue(new(1), "text"u8.ToArray())));
        }

        var lease = Replica.Encode(QueueCommand.Lease(new(1), 1, 1_000), session: 1, sequence: 1);
        var bare = new System.Buffers.ArrayBufferWriter<byte>();

        var full = leader.Apply(lease);
        follower.Machine.Apply(new(follower.Machine.Applied.Next, follower.Now, lease) { IsAwaited = false }, bare);

        Assert.Equal("text"u8, full.Messages[0].Payload.Span);
        Assert.True(QueueCodec.DecodeReply(bare.WrittenMemory).Messages[0].IsLeftOut);
        Assert.Equal(leader.Machine.Digest, follower.Machine.Digest);
        Assert.Equal("text"u8, follower.Apply(lease).Messages[0].Payload.Span);
    }

    private static Replica NewReplica(int level)
    {
        var replica = new Replica();
        replica.Do(QueueCommand.RaiseLevel(level));
        foreach (var (index, options) in s_options.Index())
        {
            replica.Queue($"q{index}", options);
        }

        return replica;
    }

    private static byte[] Join(QueueOperation[] operations, bool mustJoin = true)
    {
        var bytes = new PooledBuffer();
        QueueCodec.EncodePooled(operations, session: 0, sequence: 0, joins: true, bytes);
        var hasJoined = QueueCodec.CountEncoded(operations, joins: true) < operations.Length;
        Assert.True(hasJoined || !mustJoin, "the operations have formed neither a run nor a range");
        return bytes.Written.ToArray();
    }

    private static void Compare(Step[] steps)
    {
        var (single, joined) = (NewReplica(ClusterLevel.Eighth), NewReplica(ClusterLevel.Eighth));
        var held = new List<QueueOperation>();
        foreach (var step in steps)
        {
            var random = new Prng((ulong)step.Seed);
            var queue = new QueueId((uint)step.Queue);
            switch (step.Verb)
            {
                case Verb.Lease:
                    var lease = QueueCommand.Lease(queue, step.Count, 2_000);
                    held.AddRange(single.Do(lease).Messages.Select(one => QueueOperation.Ack(queue, one.Token)));
                    joined.Do(lease);
                    Assert.Equal(single.LastReply, joined.LastReply);
                    break;
                case Verb.Wait:
                    single.Now = joined.Now += random.Below(1_500);
                    break;
                case Verb.Restart:
                    joined.Reincarnate();
                    break;
                default:
                    QueueOperation[] acks = step.Verb == Verb.Publish ? [] : [.. held.Take(step.Count).Where(_ => random.Chance(0.97))];
                    held.RemoveRange(0, acks.Length == 0 ? 0 : Math.Min(step.Count, held.Count) - (random.Chance(0.1) ? 1 : 0));
                    QueueOperation[] operations = [.. acks, .. step.Verb == Verb.Ack ? [] : Publishes(queue, step.Count, ref random)];
                    var mustJoin = operations.Zip(operations.Skip(1), MustShareRun).Contains(true);
                    var expected = single.Do(QueueCommand.Transact(operations));
                    var actual = joined.Apply(Join(operations, mustJoin));
                    Assert.Equal((expected.Status, expected.Failed, expected.Clock), (actual.Status, actual.Failed, actual.Clock));
                    Assert.Equal(expected.Outcomes, actual.Outcomes);
                    break;
            }

            Assert.Equal(single.Machine.Digest, joined.Machine.Digest);
        }

        Assert.Equal(single.Snapshot(), joined.Snapshot());
    }

    /// <summary>The rule of runs, for the options that <see cref="Publishes"/> varies within a transaction.</summary>
    private static bool MustShareRun(QueueOperation before, QueueOperation next) =>
        before is { Kind: OperationKind.Enqueue, Milliseconds: 0, TimeToLiveMilliseconds: 0 }
        && next is { Kind: OperationKind.Enqueue, Milliseconds: 0, TimeToLiveMilliseconds: 0 }
        && before.Queue == next.Queue
        && before.Priority == next.Priority;

    /// <summary>Most messages continue a run. Some end it with another priority or queue, or with an option that runs lack.</summary>
    private static QueueOperation[] Publishes(QueueId queue, int count, ref Prng random)
    {
        var operations = new QueueOperation[count];
        var (priority, isRequired) = ((byte)random.Below(2), random.Chance(0.2));
        for (var i = 0; i < count; i++)
        {
            var payload = new byte[random.Chance(0.005) ? 200 : random.Between(0, 12)];
            random.Fill(payload);
            priority = random.Chance(0.02) ? (byte)random.Below(random.Chance(0.05) ? 9UL : 8UL) : priority;
            operations[i] = QueueOperation.Enqueue(random.Chance(0.01) ? new(1) : queue, payload, random.Chance(0.01) ? 500UL : 0) with
            {
                Priority = priority,
                IsRequired = isRequired,
                Headers = random.Chance(0.3) ? new byte[random.Between(1, 9)] : default,
                TimeToLiveMilliseconds = random.Chance(0.01) ? 700UL : 0,
            };
        }

        return operations;
    }

    /// <summary>A sound message, and a run of two messages with a fault.</summary>
    private static byte[] Malformed(string fault)
    {
        using var message = new MessageBuilder();
        var operations = message.InitRoot<Wire.Command.Builder>().InitTransact(2);
        var (first, second) = (operations[0], operations[1]);
        first.Queue = second.Queue = 1;
        first.InitEnqueue().SetPayload("sound"u8);
        var run = second.InitRun();
        run.Count = fault switch
        {
            "no messages" => 0,
            "too many" => QueueLimits.OperationsMax + 1,
            _ => 2,
        };
        var sizes = run.InitSizes(fault == "fewer sizes" ? 1 : 2).Span;
        sizes.Fill(8);
        sizes[0] |= RunReader.HeadersBit;
        run.InitChecksums(fault == "fewer checksums" ? 1 : 2);
        var bytes = run.InitBytes(
            fault switch
            {
                "short bytes" => 15,
                "long bytes" => 17,
                _ => 16,
            }
        );
        BinaryPrimitives.WriteInt32LittleEndian(
            bytes.Span,
            fault switch
            {
                "long headers" => 5,
                "empty headers" => 0,
                _ => 4,
            }
        );
        return message.ToArray();
    }

    public sealed record Step(Verb Verb, int Queue, int Count, int Seed);
}
