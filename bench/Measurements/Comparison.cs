namespace Wetware.Bench.Measurements;

/// <summary>Runs systems in turns by one schedule, and prints their rates, latencies and costs.</summary>
internal sealed class Comparison(Schedule schedule)
{
    /// <summary>Ends the first heading of a table whose columns are different measures.</summary>
    public const string BySystem = ", by system";

    private static readonly (string Heading, string Unit, bool IsWorst, Func<Round, double?> Of)[] s_details =
    [
        ("p50", " ms", false, static round => round.Latency.P50),
        ("p99", " ms", false, static round => round.Latency.P99),
        ("p99.9", " ms", false, static round => round.Latency.P999),
        ("slowest", " ms", true, static round => round.Latency.Max),
        ("server CPU per op", " us", false, static round => round.ServerTime?.TotalMicroseconds / round.Operations),
        ("client CPU per op", " us", false, static round => round.ClientTime?.TotalMicroseconds / round.Operations),
        ("Raft loop per op", " us", false, static round => round.LoopTime?.TotalMicroseconds / round.Operations),
        ("peak memory", " MB", true, static round => round.PeakBytes / 1e6),
        ("written per op", " B", false, static round => (double?)round.WrittenBytes / round.Operations),
        ("allocated per op", " B", false, static round => (double?)round.AllocatedBytes / round.Operations),
    ];

    private readonly Samples _rates = new("throughput", "/s");
    private readonly List<(string Load, string System, Round Round)> _rounds = [];

    /// <summary>Whether the later loads are variants of the first one, and are compared with it.</summary>
    public bool HasVariants { get; init; }

    /// <summary>Warms each cell up. Then they take turns, so that a change of the machine's speed reaches all.</summary>
    public async Task MeasureAsync(params IReadOnlyList<Cell> cells)
    {
        foreach (var cell in cells)
        {
            await Console.Error.WriteLineAsync($"{cell.Load}: {cell.System}: warm-up");
            await cell.RunAsync(schedule.WarmUp);
        }

        for (var number = 1; number <= schedule.Rounds; number++)
        {
            foreach (var cell in cells)
            {
                var round = await cell.RunAsync(schedule.Time);
                _rounds.Add((cell.Load, cell.System, round));
                _rates.Add(cell.Load, cell.System, round.Rate);
                await Console.Error.WriteLineAsync($"{cell.Load}: {cell.System}: round {number} of {schedule.Rounds}: {round.Rate:N0}/s");
            }
        }
    }

    public void Print()
    {
        schedule.Print();
        _rates.PrintWithRatios(isMoreBetter: true);
        if (HasVariants)
        {
            _rates.PrintShares();
        }

        foreach (var load in _rounds.GroupBy(static one => one.Load))
        {
            Table.Print(
                [load.Key + BySystem, .. s_details.Select(static detail => detail.Heading)],
                load.GroupBy(static one => one.System, static one => one.Round).Select(Details)
            );
        }
    }

    private static string[] Details(IGrouping<string, Round> rounds) =>
        [
            rounds.Key,
            .. from detail in s_details
            let spread = Spread.Of(rounds.Select(detail.Of))
            select detail.IsWorst ? Spread.Format(spread?.Max, detail.Unit) : spread?.Describe(detail.Unit) ?? "-",
        ];

    /// <summary>A load on a system, with the function that runs it for a time and checks what was stored.</summary>
    internal sealed record Cell(string Load, string System, Func<TimeSpan, Task<Round>> RunAsync);
}
