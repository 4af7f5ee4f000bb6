using System.Globalization;
using Wetware.Host.Platform.Budget;
using Wetware.Host.Platform.Net;
using Wetware.Host.Sessions;
using Wetware.Rpc;

namespace Wetware.Bench.Rpc;

/// <summary>
/// What the access control of a node costs a call: it compares two TLS connections. On one, memory is charged to a budget, and the served
/// object stops working when the client's rights end. The other has neither. The two run in turns, so that the host's load affects both.
/// </summary>
internal static class AdmissionBench
{
    private static readonly string[][] s_loads =
    [
        ["ping", "30000"],
        ["conc", "64", "300000"],
    ];
    private static readonly TimeSpan s_warmUp = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(300);

    /// <param name="rounds">How often each load is run.</param>
    public static async Task<int> RunAsync(int rounds)
    {
        var options = RpcOptions.Inline with
        {
            SilenceMax = TimeSpan.FromSeconds(Host.Platform.Net.Limits.SilenceSecondsMax),
            SendQueueBytesMax = Host.Platform.Net.Limits.SendQueueBytesMax,
        };
        foreach (var load in s_loads)
        {
            await MeasureAsync(null, load, s_warmUp);
            await MeasureAsync(options, load, s_warmUp);
            var (without, with) = (new List<double>(), new List<double>());
            for (var i = 0; i < rounds; i++)
            {
                // Alternate the order, because the variant that runs second may find the processor faster or slower.
                var isFirst = i % 2 == 0;
                (isFirst ? without : with).Add(await MeasureAsync(isFirst ? null : options, load, s_pause));
                (isFirst ? with : without).Add(await MeasureAsync(isFirst ? options : null, load, s_pause));
            }

            var (before, after) = (Median(without), Median(with));
            var rates = string.Create(CultureInfo.InvariantCulture, $"{before:0} calls/s, {after:0} with access control");
            var change = string.Create(CultureInfo.InvariantCulture, $"{(after / before) - 1:+0.0%;-0.0%}");
            Console.WriteLine($"{string.Join(' ', load)}: {rates} ({change})");
        }

        return 0;
    }

    /// <summary>
    /// Uses a new connection for each measurement, because speed varies more between the threads of two connections than between the two
    /// variants.
    /// </summary>
    private static async Task<double> MeasureAsync(RpcOptions? options, string[] load, TimeSpan warmUp)
    {
        await using var pair = options is null
            ? await SecurePair.ConnectAsync(isInsecure: false)
            : await SecurePair.ConnectAsync(
                isInsecure: false,
                options with
                {
                    Memory = new PeerMemory(MemoryBudget.Process).NewPeer(),
                },
                static server => new Guarded(server, new RightsLife())
            );
        var report = await Loads.RunAsync(pair.Bench, load, warmUp);
        return report.Operations / report.Elapsed.TotalSeconds;
    }

    private static double Median(List<double> rates) => rates.Order().ElementAt(rates.Count / 2);
}
