using Wetware.Measuring.Loops;
using Wetware.Measuring.Reports;

namespace Wetware.Bench.Growth;

/// <summary>A table of consecutive stretches of a load. It is printed when it is disposed, so a failed run shows how it got there.</summary>
internal sealed class Timeline(string axis) : IDisposable
{
    private readonly List<(string Heading, string Text)[]> _rows = [];

    public void Add(string position, Round round, params (string Heading, string Text)[] others)
    {
        Console.Error.WriteLine($"{axis}: {position}: {round.Rate:N0}/s");
        _rows.Add([
            (axis, position),
            ("rate", Spread.Format(round.Rate, "/s")),
            ("latency: p50", Latency(round.Latency.P50)),
            ("latency: p99", Latency(round.Latency.P99)),
            ("latency: p99.9", Latency(round.Latency.P999)),
            ("latency: slowest", Latency(round.Latency.Max)),
            ("time per op: server CPU", Spread.Format(round.ServerTime?.TotalMicroseconds / round.Operations, " us")),
            ("time per op: Raft loop", Spread.Format(round.LoopTime?.TotalMicroseconds / round.Operations, " us")),
            ("written per op", Spread.Format((double?)round.WrittenBytes / round.Operations, " B")),
            .. others,
        ]);

        string Latency(double milliseconds) => Spread.Format(round.Operations > 0 ? milliseconds : null, " ms");
    }

    public void Dispose()
    {
        if (_rows.Count > 0)
        {
            Table.Print(
                [.. _rows[0].Select(static cell => cell.Heading)],
                _rows.Select(static row => Array.ConvertAll(row, static cell => cell.Text))
            );
        }
    }
}
