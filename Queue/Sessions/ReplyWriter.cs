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

    /// <summary>Replies to a transaction that has succeeded.</summary>
    public void Outcomes(ReadOnlySpan<OutcomeRange> outcomes, ulong clock)
    {
        BeginOutcomes(outcomes.Length, clock);
        Write(_outcomes, outcomes);
        _output.Finish();
    }

    /// <summary>Replies to a batch. If it has a lease, the previous reply must be the one to that lease, and becomes a part of this one.</summary>
    public void Batch(ReadOnlySpan<OutcomeRange> outcomes, bool hasLease, ulong clock)
    {
        var lease = Bytes;
        var reply = _output.Begin<Wire.Reply.Builder>();
        reply.Clock = clock;
        var batch = reply.InitBatch();
        Write(batch.InitOutcomes(outcomes.Length), outcomes);
        if (hasLease)
        {
            batch.SetLease(lease);
        }

        _output.Finish();
    }

    public void BeginMessages(int count, ulong clock, LeaseHint hint)
    {
        _leased = _output.Begin<Wire.Reply.Builder>();
        _leased.Clock = clock;
        _leased.Failed = (uint)hint;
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

    /// <summary>Tells the consumer of a leased message how to schedule its acks and leases.</summary>
    public void Advise(int index, bool ackCanWait, bool isLimited, bool isAwaited, bool follows, ushort startWithin)
    {
        var entry = _messages[index];
        entry.AckCanWait = ackCanWait;
        entry.IsLimited = isLimited;
        entry.IsAwaited = isAwaited;
        entry.Follows = follows;
        entry.StartWithin = startWithin;
    }

    /// <summary>Encodes the reply.</summary>
    public void Finish() => _output.Finish();

    public void Repeat(ReadOnlySpan<byte> reply) => _output.Repeat(reply);

    private static void Write(StructListBuilder<Wire.Reply.Outcome.Builder> list, ReadOnlySpan<OutcomeRange> outcomes)
    {
        for (var i = 0; i < outcomes.Length; i++)
        {
            var entry = list[i];
            entry.Kind = (Wire.Reply.Outcome.Kind)outcomes[i].Kind;
            entry.Offset = outcomes[i].Offset;
            entry.Count = (ushort)outcomes[i].Count;
            entry.Stored = (ushort)outcomes[i].Stored;
            entry.Status = (Wire.Status)outcomes[i].Status;
        }
    }
}
