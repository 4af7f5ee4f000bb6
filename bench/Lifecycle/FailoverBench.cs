using System.CommandLine;
using System.Diagnostics;
using Wetware.Bench.Brokers;
using Wetware.Bench.Measurements;
using Wetware.Bench.Reports;
using Wetware.Bench.Start;
using Wetware.Measuring.Loops;
using Wetware.Tooling;

namespace Wetware.Bench.Lifecycle;

/// <summary>
/// The time from SIGKILL of the leader until a write that began after it is acknowledged. A client of each follower begins writes at a
/// fixed rate. A client that waited for each answer would only measure its own timeout, if the follower drops a write that it has forwarded
/// to the dead leader.
/// </summary>
internal static class FailoverBench
{
    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(30);

    public static Command Command()
    {
        var kills = new CountOption("--kills", 7, "Kills for each system, each in a new cluster.", min: 1);
        var warmUp = new CountOption("--warm-up", 5, "Seconds of writes before a kill.");
        var command = new Command("failover", "The time without a write after SIGKILL of the leader, beside etcd.") { kills, warmUp };
        var systems = new SystemOptions(command, Features.Failover);
        return command.WithReport(
            async (parsed, stop) =>
            {
                var kinds = await systems.ReadAsync(parsed, hasMetrics: false, stop);
                var gaps = new Samples("time without a write", " s");
                foreach (var kind in Enumerable.Repeat(kinds, parsed.GetValue(kills)).SelectMany(static round => round))
                {
                    using var folder = new TemporaryFolder();
                    await using var broker = await kind.StartAsync(folder, Load.Standard.Bytes, stop);
                    var gap = await KillAsync(broker, TimeSpan.FromSeconds(parsed.GetValue(warmUp)), stop);
                    gaps.Add("after SIGKILL of the leader", broker.Name, gap.TotalSeconds);
                    await Console.Error.WriteLineAsync($"{broker.Name}: {gap.TotalSeconds:0.00} s", CancellationToken.None);
                }

                Console.WriteLine(
                    $"Median and range of {parsed.GetValue(kills)} kills, each after {parsed.GetValue(warmUp)} s of writes. All timeouts are the defaults.\n"
                );
                gaps.PrintWithRatios(isMoreBetter: false);
            }
        );
    }

    private static async Task<TimeSpan> KillAsync(IBroker broker, TimeSpan warmUp, CancellationToken stop)
    {
        var leader = await broker.FindLeaderAsync(stop);
        await using var one = await broker.ConnectAsync(1, stop);
        await using var other = await broker.ConnectAsync(2, stop);
        var load = Load.Standard with { InFlight = 1 };
        var acked = (await ClosedLoop.RunAsync(load.Callers(one, other), warmUp, stop)).Operations;
        if (await broker.FindLeaderAsync(stop) != leader)
        {
            throw new InvalidDataException($"{broker.Name} has changed its leader before the kill; the machine may be too busy");
        }

        // Write again just before the kill, so that the followers' election timers run from a write, as they do under load.
        acked += (await ClosedLoop.RunAsync(load.Callers(one, other), s_interval, stop)).Operations;
        var clock = Stopwatch.StartNew();
        leader.Kill();
        var gaps = await Task.WhenAll(ProbeAsync(one), ProbeAsync(other));
        var expected = Interlocked.Read(ref acked);
        var stored = await one.CountAsync().WaitAsync(s_timeout, stop);
        return stored >= expected
            ? gaps.Max()
            : throw new InvalidDataException($"{broker.Name} acknowledged {expected} messages, but has {stored}");

        async Task<TimeSpan> ProbeAsync(IPublisher client)
        {
            var writes = new List<Task<TimeSpan>>();
            while (!writes.Exists(static write => write.IsCompletedSuccessfully))
            {
                writes.Add(
                    clock.Elapsed < s_timeout
                        ? WriteAsync(client)
                        : throw new TimeoutException(
                            $"{broker.Name} has taken no write for {s_timeout.TotalSeconds} s",
                            writes[0].Exception
                        )
                );
                await Task.Delay(s_interval, stop);
            }

            return (await Task.WhenAll(writes.Where(static write => write.IsCompletedSuccessfully))).Min();
        }

        async Task<TimeSpan> WriteAsync(IPublisher client)
        {
            await client.PublishAsync(new byte[load.Bytes]);
            Interlocked.Increment(ref acked);
            return clock.Elapsed;
        }
    }
}
