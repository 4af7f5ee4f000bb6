namespace Wetware.Measuring.Loops;

/// <summary>What a load has done and cost in a stretch of time. A cost is null if it was not measured.</summary>
internal sealed record Round(long Operations, TimeSpan Time, Percentiles Latency)
{
    public double Rate => Operations / Time.TotalSeconds;

    /// <summary>The processor time of all servers.</summary>
    public TimeSpan? ServerTime { get; init; }

    /// <summary>The processor time of the clients, if they are not in a server's process.</summary>
    public TimeSpan? ClientTime { get; init; }

    /// <summary>The busy time of the busiest Raft loop.</summary>
    public TimeSpan? LoopTime { get; init; }

    /// <summary>The most resident memory that a server has had since its start.</summary>
    public long? PeakBytes { get; init; }

    /// <summary>What all servers have written to storage.</summary>
    public long? WrittenBytes { get; init; }

    /// <summary>The bytes that an operation stores: a message with its headers, or a value.</summary>
    public int? PayloadBytes { get; init; }

    /// <summary>The managed bytes that the callers' process has allocated.</summary>
    public long? AllocatedBytes { get; init; }
}
