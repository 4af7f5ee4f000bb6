namespace Wetware.Host.Platform.Loops;

/// <summary>What the garbage collector says about the heap, in bytes.</summary>
internal readonly record struct HeapFigures
{
    /// <summary>The number of the last collection of everything; 0 before the first one.</summary>
    public long Collection { get; init; }

    /// <summary>What was in use after it.</summary>
    public long Live { get; init; }

    /// <summary>What is in use now, and garbage.</summary>
    public long Used { get; init; }

    /// <summary>What the heap takes from the system.</summary>
    public long Committed { get; init; }

    /// <summary>Everything that was allocated since the start of the process.</summary>
    public long Allocated { get; init; }

    /// <summary>Everything that was reported as released since the start of the process.</summary>
    public long Released { get; init; }

    /// <summary>The processor time of the process.</summary>
    public TimeSpan Processor { get; init; }
}
