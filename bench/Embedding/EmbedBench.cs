using System.CommandLine;
using Wetware.Bench.Brokers;
using Wetware.Bench.Measurements;
using Wetware.Bench.Reports;
using Wetware.Measuring.Loops;
using Wetware.Measuring.Reports;
using static System.FormattableString;

namespace Wetware.Bench.Embedding;

/// <summary>
/// <c>bench embed</c>: what an application pays for an embedded node through the public API, alone and as one of three processes. It fails
/// if an operation allocates more than its limit.
/// </summary>
internal static class EmbedBench
{
    private static readonly int[] s_rates = [500, 1_000, 2_000, 5_000, 10_000, 20_000, 50_000, 100_000, 200_000, 500_000];
    private static readonly string[] s_parts = ["bytes", "calls", "declared", "latency", "client", "host", "suite"];
    private static readonly string[] s_roles = ["single node", "leader of three", "follower of three"];

    public static Command Command()
    {
        var chosen = new Argument<string[]>("part")
        {
            Description = "The parts to run. [default: all but rows]",
            Arity = ArgumentArity.ZeroOrMore,
        };
        chosen.AcceptOnlyFromAmong([.. s_parts, "rows"]);
        var builds = new BuildsOption();
        var command = new Command(
            "embed",
            "An application's view: allocations, latency, and requests. Rounds and baselines apply to 'client' and 'host'."
        )
        {
            chosen,
            builds,
            OrderHost.Command(),
        };
        var schedule = new ScheduleOptions(command);
        return command.WithReport(
            async (parsed, stop) =>
            {
                var isSmoke = schedule.IsSmoke(parsed);
                var parts = parsed.GetValue(chosen) is [_, ..] some ? some : Array.FindAll(s_parts, part => !isSmoke || part != "suite");
                var isRight = !parts.ContainsAny("bytes", "latency") || await RunAsync(parts, isSmoke, stop);
                isRight &= !parts.Contains("calls") || await CallBench.RunAsync(isSmoke, stop);
                isRight &= !parts.Contains("declared") || await DeclaredBench.RunAsync(isSmoke, stop);
                if (parts.Contains("rows"))
                {
                    await RowsBench.RunAsync(isSmoke, stop);
                }

                foreach (var part in parts.Intersect(["client", "host"]))
                {
                    await RequestBench.RunAsync(isWebHost: part == "host", builds.Read(parsed), schedule.Read(parsed), stop);
                }

                if (!isRight || (parts.Contains("suite") && Suites.Suites.Run([typeof(EmbedSuite)], isSmoke, "*") != 0))
                {
                    throw new InvalidDataException("an operation has failed its check");
                }
            }
        );
    }

    private static async Task<bool> RunAsync(string[] parts, bool isSmoke, CancellationToken stop)
    {
        await using var host = await EmbeddedHost.StartAsync(stop);
        var loads = await HostLoads.OpenAsync(host.Node.Session, stop);
        var (rows, columns, isRight) = (new AllocationRows(loads, isSmoke), new List<List<double>>(), true);
        if (!isSmoke && parts.Contains("bytes"))
        {
            await loads.FillKeyHistoryAsync(stop);
            // Fill the log's cache with single commands too, because they use different memory chunks than batches do.
            await loads.PublishAsync(Wetware.Raft.Log.LogLimits.CacheBytesDefault / HostLoads.PayloadBytes, published: null, stop);
        }

        foreach (var (i, role) in s_roles.Index())
        {
            await (
                i == 0 ? Task.CompletedTask
                : i == 1 ? host.GrowAsync(stop)
                : host.FollowAsync(stop)
            );
            if (parts.Contains("bytes"))
            {
                // Warm up before measuring: new members are slow at first, and meanwhile the leader keeps the entries that they lack.
                await loads.PublishManyAsync(200 * HostLoads.InFlight, published: null, stop);
                await loads.PurgeAsync(stop);
                columns.Add([]);
                isRight &= await MeasureBytesAsync(rows, role, columns[^1], isSmoke, stop);
            }

            if (parts.Contains("latency") && i > 0)
            {
                await MeasureLatencyAsync(loads, role, isSmoke, stop);
            }
        }

        if (columns.Count > 0)
        {
            Console.WriteLine($"| managed bytes per operation, whole process, 256 B payloads | {string.Join(" | ", s_roles)} |");
            Console.WriteLine("| --- | --- | --- | --- |");
            var names = rows.All.Select(static row => row.Name);
            foreach (var (i, name) in (isSmoke ? names : names.Append("an idle node, per second")).Index())
            {
                Console.WriteLine($"| {name} | {string.Join(" | ", columns.Select(column => Invariant($"{column[i]:N0}")))} |");
            }

            Console.WriteLine();
        }

        return isRight;
    }

    private static async Task<bool> MeasureBytesAsync(
        AllocationRows rows,
        string role,
        List<double> column,
        bool isSmoke,
        CancellationToken stop
    )
    {
        var isRight = true;
        double[] idle = isSmoke ? [] : [await rows.MeasureIdleAsync(stop)];
        foreach (var row in rows.All)
        {
            var bytes = await row.MeasureAsync(stop);
            column.Add(bytes);
            if (bytes >= row.BytesMax)
            {
                isRight = false;
                await Console.Error.WriteLineAsync(
                    Invariant($"bench: {role}: {row.Name} allocates {bytes:N1} B; the limit is {row.BytesMax}"),
                    CancellationToken.None
                );
            }
        }

        column.AddRange(idle);
        return isRight;
    }

    private static async Task MeasureLatencyAsync(HostLoads loads, string role, bool isSmoke, CancellationToken stop)
    {
        var time = TimeSpan.FromSeconds(isSmoke ? 0.1 : 2);
        await loads.PublishManyAsync((isSmoke ? 1 : 200) * HostLoads.InFlight, published: null, stop);
        Console.WriteLine($"| {LineCharts.Offered} of publishes, {role} | acknowledged | latency: p50 | latency: p99 | latency: p99.9 |");
        Console.WriteLine("| --- | --- | --- | --- | --- |");
        foreach (var rate in s_rates.Take(isSmoke ? 2 : s_rates.Length))
        {
            await loads.PurgeAsync(stop);
            var (round, isSaturated) = await OpenLoop.RunAsync(
                async () => await loads.PublishOneAsync(CancellationToken.None),
                rate,
                time,
                stop
            );
            var (p50, p99, p999, _) = round.Latency;
            var latencies = isSaturated
                ? "saturated | saturated | saturated"
                : Invariant($"{p50:0.00} ms | {p99:0.00} ms | {p999:0.00} ms");
            Console.WriteLine(Invariant($"| {rate:N0}/s | {round.Rate:N0}/s | {latencies} |"));
            if (isSaturated)
            {
                break;
            }
        }

        await loads.PurgeAsync(stop);
        Console.WriteLine();
    }
}
