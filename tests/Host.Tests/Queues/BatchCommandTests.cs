using System.Buffers;
using FsCheck.Fluent;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wetware.Queue;
using Wetware.Testing;

namespace Wetware.Host.Tests.Queues;

/// <summary>Commands that share a log entry, against the same commands in entries of their own.</summary>
public sealed class BatchCommandTests
{
    private static readonly QueueOptions[] s_queues = [new(AttemptsMax: 2), new(MessagesMax: 6), new(AcceptedMax: 9)];

    private static readonly FsCheck.Gen<Step> s_steps =
        from verb in Gen.Elements(Enum.GetValues<Verb>())
        from queue in Gen.Elements(1U, 1U, 1U, 2U, 2U, 3U, 4U)
        from number in Gen.Choose(0, 5)
        from times in Gen.Choose(1, 4)
        from key in Gen.Frequency((4, Gen.Constant(0)), (1, Gen.Choose(1, 20)))
        select new Step(verb, queue, number, times, key);

    private enum Verb
    {
        Publish,
        PublishInGroup,
        PublishSeveral,
        Ack,
        Nack,
        Return,
        Put,
        Delete,
        Order,
        Lease,
        Wait,
    }

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public void Joined_and_single_commands_give_the_same_replies_and_states() => Property.Check(s_steps, Compare, cases: 150, steps: 80);

    [Fact]
    public void A_damaged_batch_gets_a_reply() =>
        Property.Check(
            Gen.Zip(Gen.ArrayOf(s_steps, 8), Gen.Choose(0, int.MaxValue - 1)),
            static input =>
            {
                using var replica = new Replica();
                var commands = input.Item1.Where(static step => step.Verb < Verb.Lease).SelectMany(static step => step.Commands([]));
                var bytes = BatchCommand
                    .Of([.. commands.Append(QueueCommand.Lease(new(1), 3, 10)).Select(PooledCommand.Of)])
                    .Encode(0, 0)
                    .ToArray();
                var random = new Random(input.Item2);
                for (var i = 0; i < 100; i++)
                {
                    var damaged = bytes.ToArray();
                    damaged[random.Next(damaged.Length)] ^= (byte)(1 << random.Next(8));
                    Assert.True(Enum.IsDefined(QueueCodec.DecodeReply(replica.Apply(damaged, 1)).Status));
                }
            },
            cases: 30
        );

    [Fact]
    [Simulated]
    public async Task A_bad_command_fails_alone_and_a_repeat_gets_its_first_result()
    {
        await using var cluster = await TestCluster.StartAsync(cancellationToken: Stop);
        var (queues, keys) = (cluster.Session.Queues, cluster.Session.Keys);
        var queue = await queues.OpenAsync("orders", cancellationToken: Stop);

        foreach (var isKeptFromLog in (bool[])[false, true])
        {
            var once = Many(i => queue.PublishAsync(new byte[1], new() { IdempotencyKey = $"{isKeptFromLog}{i / 2}" }, Stop).AsTask());
            var puts = Many(i => keys.PutAsync("hot", new byte[i].AsMemory(), cancellationToken: Stop));
            var bad = isKeptFromLog
                ? queues
                    .Commands.ExecuteAsync(QueueCommand.Transact(QueueOperation.Enqueue(queue.Id with { Value = 999 }, new byte[1])), Stop)
                    .AsTask()
                : (Task)queues.Transaction().Publish(queue, new byte[1]).Expect("absent", 7).CommitAsync(Stop).AsTask();

            var failure = await Assert.ThrowsAnyAsync<WetwareException>(() => bad);
            Assert.Contains(
                isKeptFromLog ? "no queue 999" : "key 'absent' has another revision",
                failure.Message,
                StringComparison.Ordinal
            );
            Assert.All((await once).Chunk(2), static pair => Assert.Equal(pair[0].Offset, pair[1].Offset));
            Assert.Distinct(await puts);
        }

        Assert.Equal(20UL, (await queue.StatsAsync(Stop)).Accepted);

        static Task<T[]> Many<T>(Func<int, Task<T>> call) => Task.WhenAll(Enumerable.Range(0, 20).Select(call));
    }

    private static void Compare(Step[] steps)
    {
        using Replica single = new(),
            joined = new(),
            retried = new();
        var session = retried.Do(QueueCommand.OpenSession, 1).Session;
        var (time, number) = (1UL, 0UL);
        var (commands, leases) = (new List<QueueCommand>(), new List<(QueueId, LeaseToken)>());
        foreach (var step in steps.Append(new(Verb.Lease, 1, 5, 1, 0)))
        {
            commands.AddRange(step.Commands(leases));
            if (step.Verb < Verb.Lease || commands.Count == 0)
            {
                continue;
            }

            var expected = commands.ConvertAll(command => single.Do(command, time));
            Assert.Equal(expected.Select(Describe), joined.Join(commands, time, 0, 0).Select(Describe));
            Assert.Equal(single.Machine.Digest, joined.Machine.Digest);
            Assert.Equal(expected.Select(Describe), retried.Join(commands, time, session, ++number).Select(Describe));
            var digest = retried.Machine.Digest;
            Assert.Equal(expected.Select(Describe), retried.Join(commands, time, session, number).Select(Describe));
            Assert.Equal(digest, retried.Machine.Digest);
            leases.InsertRange(0, expected[^1].Messages.Select(message => (commands[^1].Queue, message.Token)));
            commands.Clear();
            time += step.Verb == Verb.Wait ? (ulong)step.Number : 0;
        }
    }

    private static string Describe(QueueReply reply) =>
        $"{reply.Status} {reply.Failed} {reply.Clock} {string.Join(' ', reply.Outcomes)} "
        + string.Join(' ', reply.Messages.Select(static one => $"{one.Token} {one.Attempts} {Convert.ToHexString(one.Payload.Span)}"));

    /// <summary>Some similar commands. A lease or a wait ends the batch. Key 0 stands for no idempotency key.</summary>
    private sealed record Step(Verb Verb, uint Queue, int Number, int Times, int Key)
    {
        public IEnumerable<QueueCommand> Commands(List<(QueueId, LeaseToken)> leases) =>
            Verb switch
            {
                Verb.Wait => [],
                Verb.Lease => [QueueCommand.Lease(new(Queue), Number, 6) with { Sharing = LeaseSharing.Idle, ReportsBacklog = true }],
                _ => Enumerable
                    .Range(Number % 3, Times)
                    .Select(i =>
                        QueueCommand.Transact(Operations(i, leases.ElementAtOrDefault(i))) with
                        {
                            Idempotency = Key == 0 ? null : RequestHash.Of($"{Key + i}"),
                        }
                    ),
            };

        private QueueOperation[] Operations(int i, (QueueId Queue, LeaseToken Token) lease)
        {
            byte[] bytes = [(byte)(i / 2)];
            var publish = QueueOperation.Enqueue(new(Queue), bytes) with { IsRequired = Number > 3 };
            return Verb switch
            {
                Verb.Publish => [publish],
                Verb.PublishInGroup => [publish with { Group = 1 }],
                Verb.PublishSeveral => [publish, publish],
                Verb.Ack => [QueueOperation.Ack(lease.Queue, lease.Token)],
                Verb.Nack => [QueueOperation.Nack(lease.Queue, lease.Token)],
                Verb.Return => [QueueOperation.Nack(lease.Queue, lease.Token, givesBack: true) with { KeepsPlace = true }],
                Verb.Put => [QueueOperation.Put(bytes, bytes, (ulong)Number)],
                Verb.Delete => [QueueOperation.Delete(bytes)],
                _ => [publish, QueueOperation.Expect(bytes, 0), QueueOperation.Put(bytes, bytes)],
            };
        }
    }

    private sealed class Replica : IDisposable
    {
        public Replica()
        {
            Do(QueueCommand.RaiseLevel(FeatureLevel.CommandBatches), 1);
            foreach (var (i, options) in s_queues.Index())
            {
                Do(QueueCommand.CreateQueue($"q{i}", options), 1);
            }
        }

        public QueueMachine Machine { get; } = new();

        public void Dispose() => Machine.Dispose();

        public QueueReply Do(QueueCommand command, ulong time)
        {
            if (command.Idempotency is { } key)
            {
                var name = new byte[IdempotencyCodec.NameBytes];
                IdempotencyCodec.WriteName(0, key.Key.Span, name);
                command = command with { Idempotency = key with { Key = name } };
            }

            var bytes = new ArrayBufferWriter<byte>();
            QueueCodec.Encode(command, 0, 0, bytes);
            return QueueCodec.DecodeReply(Apply(bytes.WrittenSpan, time));
        }

        public List<QueueReply> Join(List<QueueCommand> commands, ulong time, ulong session, ulong number)
        {
            var pooled = commands.ConvertAll(PooledCommand.Of);
            var batch = BatchCommand.Of(pooled);
            Assert.Equal(QueueStatus.Ok, batch.ReadReply(Apply(batch.Encode(session, number).Span, time)));
            batch.Return();
            return pooled.ConvertAll(static command => command.CopyReply());
        }

        public ReadOnlyMemory<byte> Apply(ReadOnlySpan<byte> command, ulong time)
        {
            var reply = new ArrayBufferWriter<byte>();
            Machine.Apply(Machine.Applied.Next, time, command, reply);
            return reply.WrittenMemory;
        }
    }
}
