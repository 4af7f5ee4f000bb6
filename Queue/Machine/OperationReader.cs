using Wetware.Protocol.Queues;
using Wetware.Queue.Messages;
using Wire = Wetware.Protocol.Queues.Generated;

namespace Wetware.Queue.Machine;

/// <summary>Reads an operation of a transaction. Properties that its kind does not have are meaningless.</summary>
internal readonly struct OperationReader(Wire.Operation.Reader raw)
{
    /// <summary>The kind, which may be unknown to this version.</summary>
    public OperationKind Kind => (OperationKind)raw.Which;

    public QueueId Queue => new(raw.Queue);

    public bool IsRun => raw.Which == Wire.Operation.Which.Run;

    public bool IsAckRange => raw.Which == Wire.Operation.Which.AckRange;

    /// <summary>
    /// The number of single operations that this operation stands for: more than one for a run (many enqueues in one operation) or a range
    /// of acks.
    /// </summary>
    public int Count =>
        IsRun ? raw.Run.Count
        : IsAckRange ? raw.AckRange.Count
        : 1;

    /// <exception cref="Capnp.DecodeException">The run is malformed.</exception>
    public RunReader Run => new(raw.Run);

    public LeaseToken Token =>
        raw.Which switch
        {
            Wire.Operation.Which.Ack => new LeaseToken(raw.Ack.Offset, raw.Ack.Lease),
            Wire.Operation.Which.AckRange => new LeaseToken(raw.AckRange.Offset, raw.AckRange.Lease),
            Wire.Operation.Which.Nack => new LeaseToken(raw.Nack.Offset, raw.Nack.Lease),
            Wire.Operation.Which.Extend => new LeaseToken(raw.Extend.Offset, raw.Extend.Lease),
            Wire.Operation.Which.Revive => new LeaseToken(raw.Revive, 0),
            _ => new LeaseToken(raw.Drop, 0),
        };

    public ulong Milliseconds =>
        raw.Which == Wire.Operation.Which.Nack ? raw.Nack.Delay | ((ulong)raw.Nack.DelayHigh << 32) : raw.Extend.Visibility;

    /// <summary>The message of an enqueue. <c>date</c> is the current date, which turns a scheduled time into a delay.</summary>
    public NewMessage MessageAt(ulong date)
    {
        var wire = raw.Enqueue;
        var delay = wire.Delay | ((ulong)wire.DelayHigh << 32);
        return new NewMessage
        {
            Payload = wire.Payload.Span,
            Headers = wire.Headers.Span,
            Priority = wire.Priority,
            Group = wire.Group,
            Delay = wire.IsScheduled ? delay - Math.Min(delay, date) : delay,
            IsDated = wire.IsScheduled,
            TimeToLive = wire.TimeToLive,
            IsHeld = wire.IsHeld,
        };
    }

    public Wire.Pace.Reader Pace => raw.Pace;

    public bool IsRequired => raw.IsRequired;

    public bool IsTied => raw.IsTied;

    public bool GivesBack => raw.Nack.GivesBack;

    /// <summary>The error text of a nack (a negative acknowledgement, which gives a leased message back).</summary>
    public ReadOnlySpan<byte> Error => raw.Nack.Error.Utf8;

    public bool HasKey => raw.Enqueue.HasKey;

    public ReadOnlySpan<byte> Key =>
        raw.Which switch
        {
            Wire.Operation.Which.Expect => raw.Expect.Key.Span,
            Wire.Operation.Which.Put => raw.Put.Key.Span,
            Wire.Operation.Which.Delete => raw.Delete.Span,
            _ => raw.Enqueue.Key.Span,
        };

    /// <summary>The value of a put.</summary>
    public ReadOnlySpan<byte> Value => raw.Put.Value.Span;

    public ulong ExpectedOffset => raw.ExpectOffset;

    public ulong Revision => raw.Expect.Revision;

    public ulong TimeToLive => raw.Put.TimeToLive;
}
