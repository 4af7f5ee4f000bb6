using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// A message that a handler processes. Valid until the handler returns; after that, each member throws <see
/// cref="InvalidOperationException"/>.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "The lease of a constructed message holds nothing.")]
public readonly struct QueueMessage
{
    private readonly HandlerSlot? _slot;
    private readonly int _version;
    private readonly Lease? _constructed;

    /// <summary>Constructs a message for the test of a handler. It has no <see cref="Queue"/>, and its lease only records how it ends.</summary>
    public QueueMessage(
        ReadOnlyMemory<byte> payload,
        IReadOnlyDictionary<string, string>? headers = null,
        uint attempts = 1,
        ulong offset = 0,
        int priority = 0,
        string queueName = "test"
    )
    {
        ArgumentOutOfRangeException.ThrowIfZero(attempts);
        ArgumentNullException.ThrowIfNull(queueName);
        _constructed = new(queueName, payload, HeaderCodec.Encode(headers), new(offset, attempts), priority);
    }

    internal QueueMessage(HandlerSlot slot, int version) => (_slot, _version) = (slot, version);

    /// <summary>The payload. Its memory may be kept after the handler has returned, so the next message needs a new buffer.</summary>
    public ReadOnlyMemory<byte> Payload => _constructed?.Payload ?? Slot.DetachPayload();

    /// <summary>The payload, in a buffer that the next message reuses. It causes no allocation.</summary>
    public ReadOnlySpan<byte> PayloadSpan => Current.Payload.Span;

    /// <inheritdoc cref="Lease.Headers"/>
    public IReadOnlyDictionary<string, string> Headers => Current.Headers;

    /// <inheritdoc cref="Lease.Queue"/>
    public MessageQueue Queue => Current.Queue;

    /// <inheritdoc cref="Lease.QueueName"/>
    public string QueueName => Current.QueueName;

    /// <inheritdoc cref="Lease.TraceContext"/>
    public ActivityContext TraceContext => Current.TraceContext;

    /// <inheritdoc cref="Lease.Offset"/>
    public ulong Offset => Current.Offset;

    /// <inheritdoc cref="Lease.Attempts"/>
    public uint Attempts => Current.Attempts;

    /// <inheritdoc cref="Lease.Deliveries"/>
    public uint Deliveries => Current.Deliveries;

    /// <inheritdoc cref="Lease.Priority"/>
    public int Priority => Current.Priority;

    /// <summary>
    /// The lease, to ack it in a transaction or to nack it with a delay of your own. If the handler does not ack or nack the lease, the
    /// consumer does so when the handler returns. After this property was read, the message's memory is not reused.
    /// </summary>
    public Lease Lease => _constructed ?? Slot.Detach();

    /// <summary>The lease, which the next message may reuse.</summary>
    internal Lease Current => _constructed ?? Slot.Lease!;

    private HandlerSlot Slot =>
        _slot is not null && _slot.Version == _version
            ? _slot
            : throw new InvalidOperationException("the message is valid only until its handler returns");
}
