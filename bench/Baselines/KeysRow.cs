using Wetware.Bench.Brokers;
using Wetware.Bench.Growth;
using Wetware.Bench.Measurements;
using Wetware.Measuring.Loops;

namespace Wetware.Bench.Baselines;

/// <summary>
/// Puts new random keys, as <see cref="KeysBench"/> does. A round starts new nodes, and lasts until they store <c>Keys</c> keys.
/// </summary>
internal sealed record KeysRow(string Id, int Keys) : Row(Id, $"random puts, up to {Keys:N0} keys")
{
    private const int ValueBytes = 256;

    public override Task<Comparison.Cell> PrepareAsync(Site site, CancellationToken stop) =>
        Task.FromResult(
            new Comparison.Cell(Name, site.Build.Name, _ => RunAsync(site, loop => loop.WaitForTotalAsync(Keys, stop), stop))
            {
                WarmUpAsync = time => RunAsync(site, loop => loop.WaitAsync(time, stop), stop),
            }
        );

    private static async Task<Round> RunAsync(Site site, Func<ClosedLoop, Task> wait, CancellationToken stop)
    {
        var nodes = await site.StartAsync(founder: null, stop);
        await using var client = await nodes.ConnectAsync(0, stop);
        var callers = KeysBench.Callers((IKeyClient)client, ValueBytes);
        var round = await nodes.Servers.MeasureAsync(async () =>
        {
            using var loop = KeysBench.Start(callers);
            await wait(loop);
            await loop.DrainAsync(stop);
            return loop.Take();
        });
        await RandomKeys.CheckAsync((IKeyClient)client, callers, stop);
        await nodes.Servers.SettleAsync(round.Time / 4, stop);
        return round with { PayloadBytes = ValueBytes };
    }
}
