using System.Buffers;
using Wetware.Fuzz.Raft;
using Wetware.Protocol.Queues;

namespace Wetware.Queue.Tests;

/// <summary>A <c>QueueMachine</c> under test: applies commands with consecutive indexes, and decodes the replies.</summary>
internal sealed class Replica(QueueMachine? machine = null)
{
    private readonly ArrayBufferWriter<byte> _command = new();
    private readonly ArrayBufferWriter<byte> _reply = new();

    public QueueMachine Machine { get; private set; } = machine ?? new(MemoryPayloadFiles.Tiny);

    public ulong Now { get; set; } = 1_000_000;

    /// <summary>Whether it reads ahead for each command, as a node does.</summary>
    public bool Prefetches { get; init; } = machine is null;

    public byte[] LastReply => _reply.WrittenSpan.ToArray();

    public static byte[] Encode(QueueCommand command, ulong session = 0, ulong sequence = 0)
    {
        var bytes = new ArrayBufferWriter<byte>();
        QueueCodec.Encode(command, session, sequence, bytes);
        return bytes.WrittenSpan.ToArray();
    }

    public QueueReply Do(QueueCommand command, ulong session = 0, ulong sequence = 0)
    {
        _command.ResetWrittenCount();
        QueueCodec.Encode(command, session, sequence, _command);
        return Apply(_command.WrittenSpan);
    }

    public QueueReply Apply(ulong time, ReadOnlySpan<byte> command)
    {
        Now = time;
        return Apply(command);
    }

    public QueueReply Apply(ReadOnlySpan<byte> command)
    {
        _reply.ResetWrittenCount();
        while (Prefetches && Machine.Prefetch(new(default, Now, command.ToArray())) is { Length: > 0 } reads)
        {
            Array.ForEach(reads, static read => read.TryFetch());
        }

        Machine.Apply(Machine.Applied.Next, Now, command, _reply);
        return QueueCodec.DecodeReply(_reply.WrittenMemory);
    }

    /// <summary>If set, it answers queries in place of the <c>QueueMachine</c>.</summary>
    public Action<ReadOnlySpan<byte>, IBufferWriter<byte>>? Query { get; init; }

    public QueueAnswer Ask(QueueQuery query)
    {
        var question = new ArrayBufferWriter<byte>();
        var answer = new ArrayBufferWriter<byte>();
        QueueCodec.Encode(query, question);
        (Query ?? Machine.Query)(question.WrittenSpan, answer);
        var decoded = QueueCodec.DecodeAnswer(answer.WrittenMemory);

        // The client reuses its buffer too.
        answer.Clear();
        return decoded;
    }

    public QueueId Queue(string name, QueueOptions options = default)
    {
        var reply = Do(QueueCommand.CreateQueue(name, options));
        Assert.Equal(QueueStatus.Ok, reply.Status);
        return reply.Queue;
    }

    public IReadOnlyList<LeasedMessage> Lease(QueueId queue, int count = 1, uint visibility = 1000)
    {
        var reply = Do(QueueCommand.Lease(queue, count, visibility));
        Assert.Equal(QueueStatus.Ok, reply.Status);
        return reply.Messages;
    }

    public QueueStats Stats(QueueId queue) => Machine.Stats(queue)!.Value;

    /// <summary>Recounts the state, which costs no more than its snapshot, and returns the snapshot.</summary>
    public byte[] Snapshot()
    {
        Machine.CheckInvariants();
        var bytes = new ArrayBufferWriter<byte>();
        Machine.Snapshot(bytes);
        return bytes.WrittenSpan.ToArray();
    }

    /// <summary>Continues with a new <c>QueueMachine</c> that is restored from this one's snapshot.</summary>
    public void Reincarnate()
    {
        var snapshot = Snapshot();
        Machine.Dispose();
        Machine = new QueueMachine(MemoryPayloadFiles.Tiny);
        Machine.Restore(new BytesInMemory(snapshot));
        Machine.CheckInvariants();
    }
}
