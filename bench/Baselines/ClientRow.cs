using Wetware.Bench.Brokers;
using Wetware.Bench.Measurements;

namespace Wetware.Bench.Baselines;

/// <summary>A benchmark in which clients in this process send a load to three <c>ww start</c> processes.</summary>
internal sealed record ClientRow(string Id, Load Load) : Row(Id, Load.Name)
{
    public override async Task<Comparison.Cell> PrepareAsync(Site site, CancellationToken stop) =>
        await Load.ConnectAsync(await site.StartAsync(founder: null, stop), site.Owner, stop);
}
