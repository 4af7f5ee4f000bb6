using Wetware.Bench.Brokers;
using Wetware.Bench.Measurements;

namespace Wetware.Bench.Baselines;

/// <summary>Clients in this process load three processes of <c>ww start</c>.</summary>
internal sealed record ClientRow(string Id, Load Load) : Row(Id, Load.Name)
{
    public override async Task<Comparison.Cell> PrepareAsync(Site site, CancellationToken stop) =>
        await Load.ConnectAsync(await site.StartAsync(founder: null, stop), site.Owner, stop);
}
