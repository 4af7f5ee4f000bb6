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

    /// <summary>The count of recoveries at whose change the reader must fail; null if only a lost message makes it fail.</summary>
    internal uint? Recoveries { get; init; }

    /// <summary>At an offset, or at the next message if this one was removed.</summary>
    public static QueuePosition At(ulong offset) => new() { Offset = offset };

    /// <summary>
    /// At the first message that was published at a time or later. The messages of the second before it can be read too, or those of a
    /// hundredth of their age.
    /// </summary>
    public static QueuePosition Since(DateTimeOffset time) => new() { Time = time };
}
