using Wetware.Bench.Measurements;
using Wetware.Measuring.Reports;
using static System.FormattableString;

namespace Wetware.Bench.Service;

/// <summary>The service at fixed rates far below its peak, where most services run, and one long run at half of the peak.</summary>
internal sealed class OfferedLoads(int connections, int[] rates, TimeSpan longRun)
{
    private readonly List<(int Rate, string System, ServiceRound Round)> _rounds = [];
    private (int Rate, ServiceRound Round)? _long;

    /// <param name="cells">The systems without the cloud's delays, whose peaks are measured.</param>
    /// <param name="disks">Counts the syncs; null if that is not possible.</param>
    /// <param name="schedule">The rounds.</param>
    /// <param name="stop">Ends the run.</param>
    public async Task MeasureAsync(List<ServiceCell> cells, SlowDisks? disks, Schedule schedule, CancellationToken stop)
    {
        foreach (var rate in rates.Distinct().Order())
        {
            // Round 0 is not reported. It compiles the paths of a light load, and lets the work that the peak has left come to an end.
            for (var number = 0; number <= schedule.Rounds; number++)
            {
                foreach (var deployment in cells.Select(static cell => cell.Deployment))
                {
                    await Console.Error.WriteLineAsync(
                        $"{deployment.Name}; {rate:N0}/s: round {number} of {schedule.Rounds}",
                        CancellationToken.None
                    );
                    var round = await CountSyncsAsync(disks, () => deployment.OfferAsync(connections, rate, schedule.Time, stop));
                    if (number > 0)
                    {
                        _rounds.Add((rate, deployment.Name, round));
                    }
                }
            }
        }

        if (longRun > TimeSpan.Zero && cells.Find(static cell => cell.Deployment.IsOwn) is { } own)
        {
            var half = (int)(Spread.Of(own.Rounds.Select(static round => (double?)round.Rate))!.Value.Median / 2);
            await Console.Error.WriteLineAsync(
                $"{own.Deployment.Name}; {half:N0}/s for {longRun.TotalMinutes} minutes",
                CancellationToken.None
            );
            _long = (half, await own.Deployment.OfferAsync(connections, half, longRun, stop));
        }
    }

    public void Print()
    {
        Console.WriteLine(
            "At a fixed rate, a latency counts from the time at which the request was due. Costs are sums of all copies and brokers.\n"
        );
        Print("request to handler, p99", " ms", static round => round.Latency.P99);
        Print("request to handler, p50", " ms", static round => round.Latency.P50);
        Print("CPU for each order", " us", static round => round.Processor.TotalMicroseconds / round.Accepted);
        Print("syncs for each order", "", static round => (double?)round.Syncs / round.Accepted);
        Print("written for each order", " KB", static round => round.WrittenBytes / 1e3 / round.Accepted);
        if (_long is var (rate, run))
        {
            var (p50, p99, p999, slowest) = run.Responses;
            var times = Array.ConvertAll([p50, p99, p999, slowest], static time => Spread.Format(time, " ms"));
            Table.Print(
                ["request to response, at half of the peak", "orders", "p50", "p99", "p99.9", "slowest"],
                [
                    [Invariant($"Wetware, {rate:N0}/s for {longRun.TotalMinutes} minutes"), Spread.Format(run.Accepted), .. times],
                ]
            );
            Console.WriteLine(
                Verdict.Line(
                    Invariant(
                        $"In {longRun.TotalMinutes} minutes at {rate:N0}/s, p99.9 was {times[2]}, and the slowest request took {times[3]}."
                    )
                )
            );
        }
    }

    private static async Task<ServiceRound> CountSyncsAsync(SlowDisks? disks, Func<Task<ServiceRound>> run)
    {
        if (disks is null)
        {
            return await run();
        }

        var (round, syncs) = await disks.CountAsync(run);
        return round with { Syncs = syncs };
    }

    private void Print(string figure, string unit, Func<ServiceRound, double?> of)
    {
        var systems = _rounds.Select(static one => one.System).Distinct().ToArray();
        Table.Print(
            [LineCharts.Offered, .. systems.Select(system => $"{figure}: {system}")],
            from rate in _rounds.GroupBy(static one => one.Rate)
            let cells = systems.Select(system => Spread.Of(rate.Where(one => one.System == system).Select(one => of(one.Round))))
            select cells.Select(cell => cell?.Describe(unit) ?? "-").Prepend(Invariant($"{rate.Key:N0}/s")).ToArray()
        );
    }
}
