namespace Wetware.Client;

/// <summary>Where a reader of a queue starts.</summary>
public readonly record struct QueuePosition
{
    /// <summary>At the oldest message.</summary>
    public static QueuePosition Start => default;

    /// <summary>After the newest message, so that only later ones are read.</summary>
    public static QueuePosition End { get; } = new() { IsEnd = true };

    /// <summary>The first offset.</summary>
    internal ulong Offset { get; private init; }

    /// <summary>The earliest time of publication; null for no limit.</summary>
    internal DateTimeOffset? Time { get; private init; }

    internal bool IsEnd { get; private init; }

    /// <summary>
    /// The number of recoveries of the queue that the reader expects. The reader fails if the queue reports another number. If this is
    /// null, the reader fails only if a recovery has lost a message that the reader has already passed.
    /// </summary>
    internal uint? Recoveries { get; init; }

    /// <summary>At an offset, or at the next message if the one at that offset was removed.</summary>
    public static QueuePosition At(ulong offset) => new() { Offset = offset };

    /// <summary>
    /// At the first message that was published at a time or later. The start is approximate: somewhat earlier messages may be read too, by
    /// up to a second, or by a hundredth of their age for older ones.
    /// </summary>
    public static QueuePosition Since(DateTimeOffset time) => new() { Time = time };
}
