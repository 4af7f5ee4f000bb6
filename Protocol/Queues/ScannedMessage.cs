namespace Wetware.Protocol.Queues;

/// <summary>A message returned by a scan.</summary>
/// <param name="Offset">The offset in the queue.</param>
/// <param name="State">The state.</param>
/// <param name="Attempts">The number of attempts so far.</param>
/// <param name="Payload">The message.</param>
/// <param name="Headers">Its encoded headers, which <c>HeaderCodec.Decode</c> turns into a dictionary; empty for none.</param>
/// <param name="Priority">Its priority.</param>
public readonly record struct ScannedMessage(
    ulong Offset,
    MessageState State,
    uint Attempts,
    ReadOnlyMemory<byte> Payload,
    ReadOnlyMemory<byte> Headers = default,
    byte Priority = 0
)
{
    /// <summary>
    /// Where and why the message became a dead letter. Null if it is not one, or if it became one before cluster level 2 (the version that
    /// records this).
    /// </summary>
    public DeadLetter? DeadLetter { get; init; }

    /// <summary>Its last failed attempt, if it gets another one; otherwise null.</summary>
    public PendingRetry? Retry { get; init; }

    /// <summary>Null unless the message is a copy in the outbox of a subscriber.</summary>
    internal CopyTerms? Terms { get; init; }
}
