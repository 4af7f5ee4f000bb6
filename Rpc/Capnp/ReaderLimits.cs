namespace Wetware.Capnp;

/// <summary>The limits for reading a received message.</summary>
public sealed record ReaderLimits
{
    private readonly bool? _countsRepeatedReads;

    /// <summary>The limits of the C++ implementation.</summary>
    public static ReaderLimits Default { get; } = new();

    /// <summary>
    /// The maximum number of words (8 bytes) that can be read from one message. Larger messages are rejected.
    /// </summary>
    public long TraversalWordsMax { get; init; } = Limits.TraversalWordsMax;

    /// <summary>
    /// Whether <see cref="TraversalWordsMax"/> also limits repeated reads of a valid message, as in C++. If false, it stops only messages
    /// that amplify, such as by many pointers to one object. By default, it is true only if you have lowered that limit.
    /// </summary>
    public bool CountsRepeatedReads
    {
        get => _countsRepeatedReads ?? (TraversalWordsMax < Limits.TraversalWordsMax);
        init => _countsRepeatedReads = value;
    }

    /// <summary>The deepest nesting of pointers. Following a deeper one throws.</summary>
    public int NestingMax { get; init; } = Limits.NestingMax;

    /// <summary>The largest number of segments. A message with more is malformed.</summary>
    public int SegmentsMax { get; init; } = Limits.SegmentsMax;
}
