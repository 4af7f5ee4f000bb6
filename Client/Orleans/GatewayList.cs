using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Messaging;

namespace Wetware.Orleans;

/// <summary>The gateways of the active silos.</summary>
internal sealed class GatewayList(MembershipTable table, IOptions<GatewayOptions> options) : IGatewayListProvider
{
    public TimeSpan MaxStaleness => options.Value.GatewayListRefreshPeriod;

    public bool IsUpdatable => true;

    public Task InitializeGatewayListProvider() => Task.CompletedTask;

    public Task<IList<Uri>> GetGateways() => GetGatewaysAsync(CancellationToken.None);

    public async Task<IList<Uri>> GetGatewaysAsync(CancellationToken cancellationToken = default)
    {
        var all = await table.ReadAllAsync(cancellationToken).ConfigureAwait(false);
        return
        [
            .. from member in all.Members
            let silo = member.Item1
            where silo is { Status: SiloStatus.Active, ProxyPort: not 0 }
            select SiloAddress.New(silo.SiloAddress.Endpoint.Address, silo.ProxyPort, silo.SiloAddress.Generation).ToGatewayUri(),
        ];
    }
}
