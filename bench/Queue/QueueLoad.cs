using System.Buffers;
using System.Diagnostics;
using Wetware.Core;
using Wetware.Fuzz.Raft;
using Wetware.Protocol.Queues;
using Wetware.Queue;

namespace Wetware.Bench.Queue;

/// <summary>
/// Encoded commands for rounds that enqueue, lease and ack a batch of messages. They are created before the measurement. Each round leases
/// the messages that it enqueued, so the offsets in the acks are known in advance.
/// </summary>
internal sealed class QueueLoad : IDisposable
{
    private readonly ArrayBufferWriter<byte> _reply = new(1 << 20);
    private readonly QueueMachine _machine = new();
    private readonly QueueId _queue;
    private readonly ulong _session;
    private readonly int _batch;
    private ulong _index;
    private ulong _sequence;
    private ulong _offset;

    public QueueLoad(int batch, int payloadBytes, bool inSession, bool dedupe)
    {
        _batch = batch;
        PayloadBytes = payloadBytes;
        Dedupe = dedupe;
        _queue = Send(QueueCommand.CreateQueue("bench", new QueueOptions(Dedupe: dedupe))).Queue;
        _session = inSession ? Send(QueueCommand.OpenSession).Session : 0;
    }

    public int PayloadBytes { get; }

    public bool Dedupe { get; }

    /// <summary>The number of acked messages, as counted by the <c>QueueMachine</c>.</summary>
    public ulong Acked => _machine.Stats(_queue)!.Value.Acked;

    public void Dispose() => _machine.Dispose();

    /// <summary>Encodes the next rounds.</summary>
    public (byte[][] Enqueues, byte[][] Leases, byte[][] Acks) Prepare(int rounds)
    {
        var (enqueues, leases, acks) = (new byte[rounds][], new byte[rounds][], new byte[rounds][]);
        var payload = new byte[PayloadBytes];
        for (var round = 0; round < rounds; round++)
        {
            var (adds, ends) = (new QueueOperation[_batch], new QueueOperation[_batch]);
            for (var i = 0; i < _batch; i++)
            {
                adds[i] = Dedupe
                    ? QueueOperation.Enqueue(_queue, BitConverter.GetBytes(_offset), payload)
                    : QueueOperation.Enqueue(_queue, payload);
                ends[i] = QueueOperation.Ack(_queue, new LeaseToken(_offset++, 1));
            }

            enqueues[round] = Encode(QueueCommand.Transact(adds));
            leases[round] = Encode(QueueCommand.Lease(_queue, _batch, 60_000));
            acks[round] = Encode(QueueCommand.Transact(ends));
        }

        return (enqueues, leases, acks);
    }

    public void Apply(byte[] command)
    {
        _reply.ResetWrittenCount();
        _machine.Apply(new LogIndex(++_index), 1, command, _reply);
    }

    /// <summary>
    /// Captures the queue state, writes the capture as a snapshot, and restores another <c>QueueMachine</c> from it. Returns whether both
    /// states have the same digest (hash).
    /// </summary>
    public bool CopyBySnapshot(out TimeSpan captured, out TimeSpan written, out TimeSpan restored, out int bytes)
    {
        using var copy = new QueueMachine();
        var snapshot = new ArrayBufferWriter<byte>(64 << 20);
        var start = Stopwatch.GetTimestamp();
        var capture = _machine.Capture();
        captured = Stopwatch.GetElapsedTime(start);
        start = Stopwatch.GetTimestamp();
        capture.Write(snapshot);
        written = Stopwatch.GetElapsedTime(start);
        capture.Release();
        start = Stopwatch.GetTimestamp();
        copy.Restore(new BytesInMemory(snapshot.WrittenMemory));
        restored = Stopwatch.GetElapsedTime(start);
        bytes = snapshot.WrittenCount;
        return copy.Digest == _machine.Digest;
    }

    /// <summary>
    /// Applies commands in two runs. During the first one, a capture for a snapshot shares its memory pages with the live queue state.
    /// Returns the longest time of a command in each run.
    /// </summary>
    public (TimeSpan Captured, TimeSpan Alone) Longest(byte[][] captured, byte[][] alone)
    {
        var capture = _machine.Capture();
        var first = Longest(captured);
        capture.Release();
        return (first, Longest(alone));
    }

    private TimeSpan Longest(byte[][] commands)
    {
        var longest = TimeSpan.Zero;
        foreach (var command in commands)
        {
            var start = Stopwatch.GetTimestamp();
            Apply(command);
            var took = Stopwatch.GetElapsedTime(start);
            longest = took > longest ? took : longest;
        }

        return longest;
    }

    private QueueReply Send(QueueCommand command)
    {
        Apply(Encode(command));
        return QueueCodec.DecodeReply(_reply.WrittenMemory);
    }

    private byte[] Encode(QueueCommand command)
    {
        var bytes = new ArrayBufferWriter<byte>();
        QueueCodec.Encode(command, _session, _session == 0 ? 0 : ++_sequence, bytes);
        return bytes.WrittenSpan.ToArray();
    }
}
