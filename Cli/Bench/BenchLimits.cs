namespace Wetware.Cli.Bench;

/// <summary>The limits of <c>ww bench</c>.</summary>
internal static class BenchLimits
{
    /// <summary>Each message and value starts with its number, by which it is checked.</summary>
    public const int BytesMin = sizeof(long);

    /// <summary>The payloads in flight, which this process holds in memory.</summary>
    public const long InFlightBytesMax = 512 << 20;

    public const int RateMax = 10_000_000;

    /// <summary>The free bytes that a node needs for itself: its reserve for snapshots and restarts, and a margin.</summary>
    public const long ReserveBytes = 256 << 20;

    /// <summary>The bytes that a run may store if no node tells how much of its disk is free.</summary>
    public const long UncheckedBytesMax = 256 << 20;

    public static readonly TimeSpan DurationMax = TimeSpan.FromDays(1);

    /// <summary>How long the removal of the data may take. It is shorter than the time that the command gets after Ctrl-C.</summary>
    public static readonly TimeSpan RemovalMax = TimeSpan.FromSeconds(25);
}
