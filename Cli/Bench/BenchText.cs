using System.Globalization;
using System.Text.Json;
using Wetware.Measuring.Reports;

namespace Wetware.Cli.Bench;

/// <summary>Describes the results of <c>ww bench</c>.</summary>
internal static class BenchText
{
    public static string[] Latencies => ["p50", "p99", "p99.9", "slowest"];

    /// <summary>A table with aligned columns, and the verdict.</summary>
    public static IEnumerable<string> Of(BenchPlan plan, List<BenchResult> results)
    {
        if (results.Count == 0)
        {
            return [];
        }

        string[][] rows =
        [
            [plan.Rates.Length > 0 ? "offered" : "in flight", "rate", .. Latencies],
            .. results.Select(one => Row(plan, one)),
        ];
        var widths = rows[0].Select((_, i) => rows.Max(row => row[i].Length)).ToArray();
        return
        [
            .. rows.Select(row => string.Join("   ", row.Select((cell, i) => cell.PadLeft(widths[i])))),
            "",
            .. Sentences(plan, results),
        ];
    }

    public static string[] Row(BenchPlan plan, BenchResult result)
    {
        var (p50, p99, p999, max) = result.Round.Latency;
        var latencies = Array.ConvertAll([p50, p99, p999, max], time => result.IsSaturated ? "saturated" : Milliseconds(time));
        return [result.Offered is { } rate ? PerSecond(rate) : Count(plan.InFlight), PerSecond(result.Round.Rate), .. latencies];
    }

    public static IEnumerable<string> Sentences(BenchPlan plan, List<BenchResult> results)
    {
        if (results.FindLast(static one => !one.IsSaturated) is { } kept)
        {
            var load = kept.Offered is null ? $"With {Count(plan.InFlight)} in flight, the cluster reached" : "The cluster kept up with";
            yield return $"{load} {Count(kept.Offered ?? kept.Round.Rate)} {plan.EachSecond}, "
                + $"with a p99 of {Milliseconds(kept.Round.Latency.P99)}.";
        }

        if (results is [.., { IsSaturated: true, Offered: { } offered } last])
        {
            yield return $"At {PerSecond(offered)}, the cluster or this client was saturated, and reached {PerSecond(last.Round.Rate)}."
                + (offered < plan.Rates[^1] ? " Higher rates were not tried." : "");
        }

        yield return plan.Load == LoadKind.Keys
            ? "Each get has returned the last acknowledged put, and so has each key at the end."
            : "The cluster has stored as many messages as it has acknowledged.";
    }

    public static string Json(BenchPlan plan, BenchResult result)
    {
        var (round, latency) = (result.Round, result.Round.Latency);
        return JsonSerializer.Serialize(
            new
            {
                load = plan.LoadName,
                bytes = plan.Bytes,
                readPercent = plan.Load == LoadKind.Keys ? plan.ReadPercent : (int?)null,
                inFlight = result.Offered is null ? plan.InFlight : (int?)null,
                offeredRate = result.Offered,
                seconds = Math.Round(round.Time.TotalSeconds, 3),
                operations = round.Operations,
                rate = round.Operations == 0 ? 0 : Math.Round(round.Rate, 1),
                saturated = result.IsSaturated,
                p50Milliseconds = Latency(latency.P50),
                p99Milliseconds = Latency(latency.P99),
                p999Milliseconds = Latency(latency.P999),
                slowestMilliseconds = Latency(latency.Max),
            }
        );

        double? Latency(double time) => result.IsSaturated ? null : Math.Round(time, 3);
    }

    private static string Count(double count) => count.ToString("N0", CultureInfo.InvariantCulture);

    private static string PerSecond(double rate) => Count(rate) + "/s";

    private static string Milliseconds(double time) => Spread.Format(time, " ms");
}
