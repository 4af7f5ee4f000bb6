namespace Wetware.Queue.Messages;

/// <summary>A message that is added to a queue.</summary>
internal readonly ref struct NewMessage
{
    public required ReadOnlySpan<byte> Payload { get; init; }

    /// <summary>The encoded headers; empty for none.</summary>
    public ReadOnlySpan<byte> Headers { get; init; }

    public int Priority { get; init; }

    /// <summary>The number of its message group; 0 for none.</summary>
    public ulong Group { get; init; }

    /// <summary>Milliseconds until it is ready; 0 if it has a group.</summary>
    public ulong Delay { get; init; }

    /// <summary>Whether the delay was computed from a date, so that a change of the date moves it.</summary>
    public bool IsDated { get; init; }

    /// <summary>Milliseconds until it is removed, unless it is leased or dead then; 0 for never.</summary>
    public ulong TimeToLive { get; init; }

    /// <summary>Whether the message is held back until the next round of a crawl. Only for a packed queue with lanes.</summary>
    public bool IsHeld { get; init; }

    /// <summary>Whether an outbox or a backlog has accepted it, so that it becomes a dead letter wherever it can never be stored.</summary>
    public bool IsDelivery { get; init; }

    /// <summary>The number of bytes that the queue stores for the payload and the headers.</summary>
    public int Length => Content.Measure(Headers.Length, Payload.Length);
}
