using Wetware.Measuring.Loops;

namespace Wetware.Bench.Brokers;

/// <summary>
/// Adds to each round the resources that the servers and this process have used since the previous call of <c>Charge</c>, or else since the
/// meter was created. So a meter that is kept for several rounds also counts the work between them.
/// </summary>
/// <param name="servers">The server processes.</param>
/// <param name="loopTimes">The busy seconds of each server's Raft loop at the start, from <see cref="IBroker.ReadLoopTimesAsync"/>.</param>
internal sealed class CostMeter(IReadOnlyList<Child> servers, double[] loopTimes)
{
    private Totals _last = Read(servers, loopTimes);

    public Round Charge(Round round, double[] loopTimes)
    {
        var before = _last;
        _last = Read(servers, loopTimes);
        round = round with { ClientTime = _last.Client - before.Client };

        // The costs of servers that were running before the benchmark are unknown.
        if (servers.Count == 0)
        {
            return round;
        }

        return round with
        {
            ServerTime = _last.Servers - before.Servers,
            WrittenBytes = _last.Written - before.Written,
            LoopTime = before.Loops.Zip(loopTimes, static (start, end) => (TimeSpan?)TimeSpan.FromSeconds(end - start)).Max(),
            PeakBytes = servers.Max(static server => Math.Max(server.Usage.ResidentBytes, server.PeakResidentBytes)),
        };
    }

    private static Totals Read(IReadOnlyList<Child> servers, double[] loopTimes) =>
        new(
            Environment.CpuUsage.TotalTime,
            TimeSpan.FromTicks(servers.Sum(static server => server.Usage.Processor.Ticks)),
            servers.Aggregate((long?)0, static (sum, server) => sum + server.WrittenBytes),
            loopTimes
        );

    private sealed record Totals(TimeSpan Client, TimeSpan Servers, long? Written, double[] Loops);
}
