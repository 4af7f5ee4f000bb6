namespace Wetware.Bench.Measurements;

/// <summary>The warm-up and the rounds, which are the same for every system of a comparison.</summary>
internal sealed record Schedule(TimeSpan WarmUp, int Rounds, TimeSpan Time)
{
    /// <summary>
    /// Shorter rounds would miss snapshots, garbage collections and the end of a disk's burst rate, and so rank the systems differently.
    /// </summary>
    private const int RoundSeconds = 20;

    public static Schedule Default { get; } = new(TimeSpan.FromSeconds(20), 3, TimeSpan.FromSeconds(RoundSeconds));

    public static Schedule Smoke { get; } = new(TimeSpan.FromMilliseconds(50), 1, TimeSpan.FromMilliseconds(100));

    /// <summary>The shortest round that may be quoted. Systems that store nothing need less than the default.</summary>
    public TimeSpan TimeMin { get; init; } = TimeSpan.FromSeconds(RoundSeconds);

    public void Print() =>
        Console.WriteLine(
            $"Each system has a warm-up of {WarmUp.TotalSeconds} s, and {Rounds} x {Time.TotalSeconds} s of rounds. "
                + "Cells have the median of the rounds and their range. Ranges that overlap are a tie."
                + (Time < TimeMin || Rounds < 2 ? " This run is too short to quote.\n" : "\n")
        );
}
