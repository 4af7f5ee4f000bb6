namespace Wetware.Testing.Disks;

/// <summary>
/// The faults of a simulated disk, with probabilities from 0 to 1. If all are zero, the disk only loses unsynced writes in a crash.
/// </summary>
internal sealed record DiskFaults
{
    public static DiskFaults None { get; } = new();

    /// <summary>For each unsynced sector: the probability that it is written in spite of a crash.</summary>
    public double SurviveChance { get; init; } = 0.5;

    /// <summary>For each unsynced sector: the probability that a crash leaves random bytes in it.</summary>
    public double GarbageChance { get; init; }

    /// <summary>The only file in which a crash leaves random bytes; null for all.</summary>
    public string? GarbageFile { get; init; }

    /// <summary>
    /// For each sync: the probability that it fails. A random part of its writes then never reaches the disk, but can still be read until
    /// the next crash.
    /// </summary>
    public double SyncFailChance { get; init; }

    /// <summary>For each write: the probability that it is written to another position of the same file, without an error.</summary>
    public double MisdirectChance { get; init; }

    /// <summary>For each read: the probability of an error.</summary>
    public double ReadFailChance { get; init; }

    /// <summary>For each sync: the probability that the disk blocks for <see cref="StallTicks"/>.</summary>
    public double StallChance { get; init; }

    /// <summary>The length of a stall in ticks. A normal sync takes one tick.</summary>
    public long StallTicks { get; init; } = 1000;
}
