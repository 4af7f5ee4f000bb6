using Wetware.Bench.Embedding;
using Wetware.Bench.Measurements;

namespace Wetware.Bench.Baselines;

/// <summary>
/// A benchmark in which one of the three nodes is embedded in the application that publishes, a <see cref="PublishingHost"/>. The callers
/// run in that process, so their CPU time counts as server time.
/// </summary>
internal sealed record EmbeddedRow(string Id, HostedLoad Load) : Row(Id, Load.Name)
{
    public override async Task<Comparison.Cell> PrepareAsync(Site site, CancellationToken stop)
    {
        var nodes = await site.StartAsync(folder => PublishingHost.Start(site.Build, folder), stop);
        var client = site.Owner.Add(await nodes.ConnectAsync(0, stop));
        return new(Name, nodes.Name, async time =>
        {
            var round = await nodes.Servers.MeasureAsync(() => PublishingHost.RunAsync(nodes.Servers.All[0], Load, time, stop));
            await Brokers.Load.EmptyAsync(nodes, client, round.Operations, time, stop);
            return round with { ClientTime = null };
        });
    }
}
