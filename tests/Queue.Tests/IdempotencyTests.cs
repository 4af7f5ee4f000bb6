using System.Buffers;
using Wetware.Protocol;
using Wetware.Protocol.Queues;

namespace Wetware.Queue.Tests;

/// <summary>Commands with idempotency keys, as the client's node proposes them.</summary>
public sealed class IdempotencyTests : IDisposable
{
    private static readonly Idempotency s_key = new("ww/http/1/a"u8.ToArray(), new byte[Idempotency.HashBytes]);
    private static readonly QueueOperation s_put = QueueOperation.Put("k"u8.ToArray(), default);

    private readonly QueueMachine _machine = new();

    public void Dispose() => _machine.Dispose();

    [Fact]
    public void A_key_counts_from_level_five_on_and_for_its_lifetime()
    {
        var put = QueueCommand.Transact(s_put) with { Idempotency = s_key };
        Apply(QueueCommand.RaiseLevel(ClusterLevel.Fourth));
        Assert.Equal((QueueStatus.Malformed, 0), (Apply(put), _machine.KeyCount));
        Apply(QueueCommand.RaiseLevel(ClusterLevel.Fifth));
        Assert.Equal(QueueStatus.Malformed, Apply(put with { Idempotency = s_key with { Key = "ww/policy"u8.ToArray() } }));
        Assert.Equal(QueueStatus.Ok, Apply(put));
        Assert.Equal((QueueStatus.Repeated, 1UL), (Apply(put, time: 3_600_000), _machine.RevisionOf("k"u8)));
        Assert.Equal(QueueStatus.Ok, Apply(put, time: 3_600_001));
    }

    [Theory]
    [InlineData(false, QueueStatus.Repeated)]
    [InlineData(true, QueueStatus.Ok)]
    internal void A_failed_condition_is_recorded_unless_it_is_provisional(bool isProvisional, QueueStatus repeat)
    {
        var create = QueueCommand.Transact(QueueOperation.Expect(s_put.Key!.Value, 0), s_put) with
        {
            Idempotency = s_key with { Provisional = isProvisional ? [0] : [] },
        };
        Apply(QueueCommand.RaiseLevel(ClusterLevel.Fifth));
        Apply(QueueCommand.Transact(s_put));
        Assert.Equal(QueueStatus.KeyChanged, Apply(create));
        Apply(QueueCommand.Transact(QueueOperation.Delete(s_put.Key.Value)));
        Assert.Equal(repeat, Apply(create));
    }

    [Fact]
    public void Commands_that_manage_a_queue_take_a_key_from_level_six_on()
    {
        QueueCommand[] commands = [QueueCommand.CreateQueue("q", default), QueueCommand.Purge(new(1), 1), QueueCommand.DeleteQueue(new(1))];
        Apply(QueueCommand.RaiseLevel(ClusterLevel.Fifth));
        Assert.All(commands, command => Assert.Equal(QueueStatus.Malformed, Apply(command with { Idempotency = s_key })));
        Assert.Equal((QueueStatus.Ok, 0), (Apply(QueueCommand.Transact() with { Idempotency = s_key }), _machine.KeyCount));
        Apply(QueueCommand.RaiseLevel(ClusterLevel.Sixth));
        foreach (var command in commands.Append(QueueCommand.Transact()))
        {
            var keyed = command with { Idempotency = s_key with { Key = (byte[])[.. s_key.Key.Span, (byte)command.Kind] } };
            Assert.Equal((QueueStatus.Ok, QueueStatus.Repeated), (Apply(keyed), Apply(keyed)));
        }
    }

    [Theory]
    [InlineData(ClusterLevel.Sixth, QueueStatus.Ok)]
    [InlineData(ClusterLevel.Seventh, QueueStatus.KeyChanged)]
    internal void A_queue_of_another_group_cannot_claim_a_name_of_this_one(int level, QueueStatus status)
    {
        Apply(QueueCommand.RaiseLevel(level));
        Apply(QueueCommand.CreateQueue("q", default));
        Assert.Equal(status, Apply(QueueCommand.Transact(QueueOperation.Expect("ww/groups/queues/q"u8.ToArray(), 0))));
    }

    /// <summary>A retry that got another command's reply could take a refused write for a stored one.</summary>
    [Fact]
    public void Each_keyed_command_of_a_batch_records_its_own_reply()
    {
        var replica = new Replica();
        var keys = Array.ConvertAll<byte, Idempotency>([1, 2], static n =>
            s_key with
            {
                Key = Enumerable.Repeat(n, Idempotency.HashBytes).ToArray(),
            }
        );
        using var message = new Capnp.MessageBuilder();
        BatchCodec.Write(
            message.InitRoot<Protocol.Queues.Generated.Command.Builder>().InitBatch(),
            [s_put, QueueOperation.Expect(s_put.Key!.Value, 0), s_put],
            [new(0, 1, keys[0]), new(1, 3, keys[1])],
            lease: null
        );
        replica.Do(QueueCommand.RaiseLevel(ClusterLevel.Implemented));
        replica.Machine.Apply(replica.Machine.Applied.Next, replica.Now, message.ToArray(), new ArrayBufferWriter<byte>());

        Assert.Equal([QueueStatus.Ok, QueueStatus.KeyChanged], keys.Select(Recorded));

        QueueStatus Recorded(Idempotency key)
        {
            var name = new byte[IdempotencyCodec.NameBytes];
            IdempotencyCodec.WriteName(account: 0, key.Key.Span, name);
            return IdempotencyCodec.DecodeRecord(key, replica.Ask(QueueQuery.Get(name)).Keys.Single().Value)!.Status;
        }
    }

    private QueueStatus Apply(QueueCommand command, ulong time = 1)
    {
        var (bytes, reply) = (new ArrayBufferWriter<byte>(), new ArrayBufferWriter<byte>());
        QueueCodec.Encode(command, 0, 0, bytes);
        _machine.Apply(_machine.Applied.Next, time, bytes.WrittenSpan, reply);
        return QueueCodec.DecodeReply(reply.WrittenMemory).Status;
    }
}
