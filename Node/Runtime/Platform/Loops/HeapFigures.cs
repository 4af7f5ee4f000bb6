namespace Wetware.Host.Platform.Loops;

/// <summary>What the garbage collector says about the heap, in bytes.</summary>
internal readonly record struct HeapFigures
{
    /// <summary>The index of the last full collection; 0 before the first one.</summary>
    public long Collection { get; init; }

    /// <summary>The bytes that survived the last full collection.</summary>
    public long Live { get; init; }

    /// <summary>The bytes that are allocated now, including garbage.</summary>
    public long Used { get; init; }

    /// <summary>The bytes that the heap has committed.</summary>
    public long Committed { get; init; }

    /// <summary>The total bytes allocated since the start of the process.</summary>
    public long Allocated { get; init; }

    /// <summary>The total bytes reported as released since the start of the process.</summary>
    public long Released { get; init; }

    /// <summary>The processor time of the process.</summary>
    public TimeSpan Processor { get; init; }
}
