using System.Runtime.InteropServices;
using Wetware.Capnp;
using Wetware.Protocol.Queues;
using Wetware.Queue.Messages;
using Wire = Wetware.Protocol.Queues.Generated;

namespace Wetware.Queue.Sessions;

/// <summary>
/// Builds the replies of <c>QueueMachine</c> one after another in the same memory. Command sessions store replies as replicated state, so a
/// reply must have the same encoding on every replica. Therefore each reply has a single Cap'n Proto segment.
/// </summary>
internal sealed class ReplyWriter : IDisposable
{
    private readonly MessageOutput _output = new(QueueLimits.ReplyBytesMax);
    private Wire.Reply.Builder _leased;
    private StructListBuilder<Wire.Reply.Outcome.Builder> _outcomes;
    private StructListBuilder<Wire.Reply.Message.Builder> _messages;

    public ReadOnlySpan<byte> Bytes => _output.Bytes;

    /// <summary>Whether an encoded reply has zeros where other replicas have a payload. See <see cref="MarkIncomplete"/>.</summary>
    public static bool IsIncomplete(ReadOnlySpan<byte> reply)
    {
        // The segment table and the root pointer come first. The first word of the root has the status, and then the field for the failed
        // operation. An incomplete reply has the status Ok, and 1 in that field.
        const int RootAt = 16;
        const ulong OkAndFailed = 1UL << 32;
        return reply.Length >= RootAt + sizeof(ulong) && (MemoryMarshal.Read<ulong>(reply[RootAt..]) & 0xFFFFFFFF_0000FFFF) == OkAndFailed;
    }

    public void Dispose() => _output.Dispose();

    public void Status(QueueStatus status, int failed, ulong clock)
    {
        var reply = _output.Begin<Wire.Reply.Builder>();
        reply.Status = (Wire.Status)status;
        reply.Failed = (uint)failed;
        reply.Clock = clock;
        _output.Finish();
    }

    public void Session(ulong session, ulong clock)
    {
        var reply = _output.Begin<Wire.Reply.Builder>();
        reply.Clock = clock;
        reply.Session = session;
        _output.Finish();
    }

    public void Queue(uint queue, ulong clock)
    {
        var reply = _output.Begin<Wire.Reply.Builder>();
        reply.Clock = clock;
        reply.Queue = queue;
        _output.Finish();
    }

    public void Purged(uint count, ulong clock)
    {
        var reply = _output.Begin<Wire.Reply.Builder>();
        reply.Clock = clock;
        reply.Purged = count;
        _output.Finish();
    }

    public void BeginOutcomes(int count, ulong clock)
    {
        var reply = _output.Begin<Wire.Reply.Builder>();
        reply.Clock = clock;
        _outcomes = reply.InitOutcomes(count);
    }

    public void Outcome(int index, OperationOutcome outcome, ulong offset)
    {
        var entry = _outcomes[index];
        entry.Kind = (Wire.Reply.Outcome.Kind)outcome;
        entry.Offset = offset;
    }

    /// <summary>Writes the outcome of a run (many enqueues in one operation) or a range of acks.</summary>
    /// <param name="index">The index of the operation in its transaction.</param>
    /// <param name="count">The number of single enqueues or acks that the operation stands for.</param>
    /// <param name="stored">How many of them have stored a message.</param>
    /// <param name="first">The offset of the first message.</param>
    /// <param name="others">The outcome of the operations that stored no message.</param>
    public void Outcomes(int index, int count, int stored, ulong first, OperationOutcome others)
    {
        Outcome(index, others, first);
        var entry = _outcomes[index];
        entry.Count = (ushort)count;
        entry.Stored = (ushort)stored;
    }

    public void BeginMessages(int count, ulong clock)
    {
        _leased = _output.Begin<Wire.Reply.Builder>();
        _leased.Clock = clock;
        _messages = _leased.InitMessages(count);
    }

    /// <inheritdoc cref="QueueReply.NeedsIdleConsumer"/>
    public void NeedsIdleConsumer(ulong clock) => Status(QueueStatus.Ok, QueueReply.NeedsIdleMark, clock);

    /// <summary>
    /// Marks a lease reply in which this replica lacks a payload, because its copy is damaged. The mark reuses the field for a
    /// transaction's failed operation, so it is stored with the reply in snapshots.
    /// </summary>
    public void MarkIncomplete() => _leased.Failed = 1;

    public void Message(int index, ulong offset, in Delivery delivery, in Content content, int priority, bool isLarge)
    {
        var entry = _messages[index];
        entry.Offset = offset;
        entry.Lease = delivery.Tries.Lease;
        entry.Attempts = delivery.Tries.Attempts;
        entry.Deadline = delivery.At;
        entry.Priority = (byte)priority;
        entry.Large = isLarge;
        entry.Alone = delivery.Tries.Mark == LeaseMark.Suspect;
        entry.SetPayload(content.Payload);
        if (!content.Headers.IsEmpty)
        {
            entry.SetHeaders(content.Headers);
        }
    }

    /// <summary>Encodes the reply.</summary>
    public void Finish() => _output.Finish();

    public void Repeat(ReadOnlySpan<byte> reply) => _output.Repeat(reply);
}
