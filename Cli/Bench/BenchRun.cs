using System.Globalization;
using Wetware.Cli.ConsoleIO;
using Wetware.Measuring.Loops;
using Wetware.Measuring.Reports;

namespace Wetware.Cli.Bench;

/// <summary>Runs the warm-up and the rounds of a plan, and shows their progress.</summary>
internal sealed class BenchRun(BenchPlan plan, IBenchLoad load, ClusterRoom room, TimeSpan timeout)
{
    private static readonly TimeSpan s_progressPause = TimeSpan.FromMilliseconds(500);

    private long _answered;

    /// <summary>Adds the result of each round. It ends early if the cluster has no more room.</summary>
    public async Task RunAsync(List<BenchResult> results, CancellationToken stop)
    {
        if ((plan.Rates.Length > 0 ? 1L : plan.InFlight) * plan.Bytes > room.BytesMax)
        {
            throw new CommandException($"the cluster has room for only {Figure.Size(room.BytesMax)}; lower --bytes or --in-flight");
        }

        // Also cancels the other callers when one has failed.
        using var running = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var watching = room.WatchAsync(running.Token);
        try
        {
            int?[] rates = plan.Rates.Length > 0 ? [.. plan.Rates.Cast<int?>()] : [null];
            if (plan.WarmUp > TimeSpan.Zero)
            {
                await RoundAsync("warm-up", rates[0], plan.WarmUp, running.Token);
            }

            foreach (var rate in rates.TakeWhile(_ => room.Refusal is null && results is not [.., { IsSaturated: true }]))
            {
                results.Add(await RoundAsync("measuring", rate, plan.Duration, running.Token));
            }
        }
        finally
        {
            await running.CancelAsync();
            await watching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task<BenchResult> RoundAsync(string phase, int? rate, TimeSpan time, CancellationToken stop)
    {
        _answered = 0;
        var round = rate is { } offered ? OfferAsync(offered, time, stop) : SaturateAsync(time, stop);
        using (var progress = new ProgressLine())
        {
            while (await Task.WhenAny(round, Task.Delay(s_progressPause, CancellationToken.None)) != round)
            {
                var (seconds, count) = (progress.Elapsed.TotalSeconds, Volatile.Read(ref _answered));
                progress.Show(
                    string.Create(
                        CultureInfo.InvariantCulture,
                        $"{phase}  {seconds:0} of {time.TotalSeconds:0.#} s  {count:N0} answered  {count / seconds:N0}/s"
                    )
                );
            }
        }

        var result = await round;
        await load.CheckAsync(timeout, stop);
        return result;
    }

    private async Task<BenchResult> OfferAsync(int rate, TimeSpan time, CancellationToken stop)
    {
        var inFlightMax = (int)Math.Min(OpenLoop.InFlightMax, Math.Min(BenchLimits.InFlightBytesMax, room.BytesMax) / plan.Bytes);
        var (round, isSaturated) = await OpenLoop.RunAsync(() => CallAsync(stop), rate, time, inFlightMax, room.Ended, stop);
        return new(rate, round, isSaturated);
    }

    private async Task<BenchResult> SaturateAsync(TimeSpan time, CancellationToken stop)
    {
        var callers = Enumerable.Repeat(() => CallAsync(stop), plan.InFlight);
        return new(Offered: null, await ClosedLoop.RunAsync(callers, time, room.Ended, stop), IsSaturated: false);
    }

    private async ValueTask CallAsync(CancellationToken stop)
    {
        await load.CallAsync(stop);
        Interlocked.Increment(ref _answered);
    }
}
