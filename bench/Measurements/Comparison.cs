using Wetware.Measuring.Loops;
using Wetware.Measuring.Reports;

namespace Wetware.Bench.Measurements;

/// <summary>Runs systems in turns by one schedule, and prints their rates, latencies and costs.</summary>
internal sealed class Comparison(Schedule schedule)
{
    /// <summary>The number of servers that store each message, in all systems.</summary>
    private const int Replicas = 3;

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
        ("written per byte and node", " B", false, WrittenPerByte),
        ("allocated per op", " B", false, static round => (double?)round.AllocatedBytes / round.Operations),
    ];

    private readonly Samples _rates = new("throughput", "/s");
    private readonly List<(string Load, string System, Round Round)> _rounds = [];

    /// <summary>Whether the later loads are variants of the first one, and are compared with it.</summary>
    public bool HasVariants { get; init; }

    /// <summary>
    /// Warms up each cell (a load on a system). Then the cells take turns, so that a change in the host's speed affects all of them.
    /// </summary>
    public async Task MeasureAsync(params IReadOnlyList<Cell> cells)
    {
        foreach (var cell in cells)
        {
            await Console.Error.WriteLineAsync($"{cell.Load}: {cell.System}: warm-up");
            await (cell.WarmUpAsync ?? cell.RunAsync)(schedule.WarmUp);
        }

        for (var number = 1; number <= schedule.Rounds; number++)
        {
            foreach (var cell in cells)
            {
                var round = await cell.RunAsync(schedule.Time);
                Add(cell.Load, cell.System, round);
                await Console.Error.WriteLineAsync($"{cell.Load}: {cell.System}: round {number} of {schedule.Rounds}: {round.Rate:N0}/s");
            }
        }
    }

    public void Add(string load, string system, Round round)
    {
        _rounds.Add((load, system, round));
        _rates.Add(load, system, round.Rate);
    }

    public Checkpoint.SystemRound[] RoundsOf(string load) =>
        [.. from one in _rounds where one.Load == load select new Checkpoint.SystemRound(one.System, one.Round)];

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
                [load.Key + Table.BySystem, .. s_details.Select(static detail => detail.Heading)],
                load.GroupBy(static one => one.System, static one => one.Round).Select(Details)
            );
        }
    }

    /// <inheritdoc cref="Samples.PrintShares(string, IEnumerable{ValueTuple{string, string}})"/>
    public void PrintShares(string heading, IEnumerable<(string Load, string Base)> pairs) => _rates.PrintShares(heading, pairs);

    /// <summary>For each system except the first, prints a table that has its main figures beside those of the first system.</summary>
    public void PrintSummary()
    {
        var systems = _rounds.Select(static one => one.System).Distinct().ToArray();
        foreach (var other in systems.Skip(1))
        {
            Table.Print(
                [
                    $"{systems[0]} / {other}{Table.BySystem}",
                    "rate",
                    "ratio",
                    "written per byte and node",
                    "peak memory",
                    "CPU per op, with clients",
                ],
                from load in _rounds.GroupBy(static one => one.Load)
                let rounds = load.ToLookup(static one => one.System, static one => one.Round)
                where rounds.Contains(other)
                select Summary(load.Key, rounds[systems[0]], rounds[other])
            );
        }
    }

    private static double? WrittenPerByte(Round round) => (double?)round.WrittenBytes / round.Operations / round.PayloadBytes / Replicas;

    private static string[] Summary(string load, IEnumerable<Round> ours, IEnumerable<Round> theirs)
    {
        return
        [
            load,
            Both(rounds => Rate(rounds).Median, "/s"),
            Rate(ours).Versus(Rate(theirs), isMoreBetter: true),
            Both(static rounds => Spread.Of(rounds.Select(WrittenPerByte))?.Median, " B"),
            Both(static rounds => rounds.Max(static round => round.PeakBytes) / 1e6, " MB"),
            Both(static rounds => Spread.Of(rounds.Select(Processor))?.Median, " us"),
        ];

        string Both(Func<IEnumerable<Round>, double?> figure, string unit) =>
            $"{Spread.Format(figure(ours), unit)} / {Spread.Format(figure(theirs), unit)}";

        static Spread Rate(IEnumerable<Round> rounds) => Spread.Of(rounds.Select(static round => (double?)round.Rate))!.Value;

        static double? Processor(Round round) =>
            (round.ServerTime + (round.ClientTime ?? TimeSpan.Zero))?.TotalMicroseconds / round.Operations;
    }

    private static string[] Details(IGrouping<string, Round> rounds) =>
        [
            rounds.Key,
            .. from detail in s_details
            let spread = Spread.Of(rounds.Select(detail.Of))
            select detail.IsWorst ? Spread.Format(spread?.Max, detail.Unit) : spread?.Describe(detail.Unit) ?? "-",
        ];

    /// <summary>A load on a system, with the function that runs it for a time and checks what was stored.</summary>
    internal sealed record Cell(string Load, string System, Func<TimeSpan, Task<Round>> RunAsync)
    {
        /// <summary>A separate warm-up function; null to warm up with an ordinary round.</summary>
        public Func<TimeSpan, Task<Round>>? WarmUpAsync { get; init; }
    }
}
