namespace Wetware.Capnp;

/// <summary>The limits for reading a received message.</summary>
public sealed record ReaderLimits
{
    /// <summary>The limits of the C++ implementation.</summary>
    public static ReaderLimits Default { get; } = new();

    /// <summary>
    /// The maximum number of words (8 bytes) that can be read from one message, including repeated reads. Larger messages are rejected.
    /// </summary>
    public long TraversalWordsMax { get; init; } = Limits.TraversalWordsMax;

    /// <summary>The deepest nesting of pointers. Following a deeper one throws.</summary>
    public int NestingMax { get; init; } = Limits.NestingMax;

    /// <summary>The largest number of segments. A message with more is malformed.</summary>
    public int SegmentsMax { get; init; } = Limits.SegmentsMax;
}
