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

    /// <summary>The lease of an ack, a nack or an extension, or the first lease of a range of acks.</summary>
    public LeaseToken Token =>
        raw.Which switch
        {
            Wire.Operation.Which.Ack => new LeaseToken(raw.Ack.Offset, raw.Ack.Lease),
            Wire.Operation.Which.AckRange => new LeaseToken(raw.AckRange.Offset, raw.AckRange.Lease),
            Wire.Operation.Which.Nack => new LeaseToken(raw.Nack.Offset, raw.Nack.Lease),
            _ => new LeaseToken(raw.Extend.Offset, raw.Extend.Lease),
        };

    /// <summary>The offset of the message that the operation changes: a dead one for a revive or a drop, otherwise a leased one.</summary>
    public ulong Offset =>
        raw.Which switch
        {
            Wire.Operation.Which.Revive => raw.Revive,
            Wire.Operation.Which.Drop => raw.Drop,
            _ => Token.Offset,
        };

    /// <summary>The milliseconds until the message of a nack is ready again.</summary>
    public ulong NackDelay => raw.Nack.Delay | ((ulong)raw.Nack.DelayHigh << 32);

    /// <summary>The new duration of an extended lease in milliseconds.</summary>
    public ulong Visibility => raw.Extend.Visibility;

    /// <summary>The message of an enqueue. The state's date turns a scheduled time into a delay.</summary>
    public NewMessage MessageIn(QueueState state)
    {
        var wire = raw.Enqueue;
        var delay = wire.Delay | ((ulong)wire.DelayHigh << 32);
        return new NewMessage
        {
            Payload = wire.Payload.Span,
            Headers = wire.Headers.Span,
            Priority = wire.Priority,
            Group = wire.Group,
            Delay = wire.IsScheduled ? delay - Math.Min(delay, state.Date) : delay,
            IsDated = wire.IsScheduled,
            TimeToLive = wire.TimeToLive,
            IsHeld = wire.IsHeld,
            IsDelivery = raw.IsDelivery && state.Level >= Protocol.FeatureLevel.UndeliverableLetters,
        };
    }

    public Wire.Pace.Reader Pace => raw.Pace;

    public bool IsRequired => raw.IsRequired;

    public bool IsTied => raw.IsTied;

    public bool GivesBack => raw.Nack.GivesBack;

    public bool KeepsPlace => raw.Nack.KeepsPlace && GivesBack && NackDelay == 0;

    public bool IsUnseen => raw.Nack.IsUnseen && GivesBack && NackDelay == 0;

    public bool IsFinal => raw.Nack.IsFinal && !GivesBack;

    public RetryAction RetryAction => (RetryAction)raw.PendingRetry;

    public bool Cancels => raw.Cancels;

    public bool IsUnrecordedAt(int level) => raw.IsUnrecorded && level >= Protocol.FeatureLevel.UnrecordedFailures;

    /// <summary>The error text of a nack (a negative acknowledgement, which gives a leased message back).</summary>
    public ReadOnlySpan<byte> Error => raw.Nack.Error.Utf8;

    public ReadOnlySpan<byte> Stack => raw.Nack.Stack.Span;

    public bool ReportsFate => raw.Nack.ReportsFate;

    public Wire.DeadLetter.Reader Letter => raw.MarkDead;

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
