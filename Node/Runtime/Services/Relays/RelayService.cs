using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Host.Platform.Net;
using Wetware.Host.Sessions;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Host.Services.Relays;

/// <summary>Connects sessions to peers of the cluster that they cannot reach directly.</summary>
/// <param name="find">Returns the addresses of a peer in the cluster; empty if there is no such peer.</param>
/// <param name="timeout">The timeout for reaching the peer.</param>
/// <param name="reservations">
/// The relay reservations of peers that cannot be dialed, and are reached over the connection that they opened.
/// </param>
/// <param name="network">The network of the node.</param>
/// <param name="time">The clock of the node.</param>
/// <param name="accountCircuitsMax">The most connections of one account.</param>
internal sealed class RelayService(
    Func<PeerId, IReadOnlyList<Multiaddr>> find,
    TimeSpan timeout,
    Reservations reservations,
    NodeNetwork network,
    TimeProvider time,
    int accountCircuitsMax = Limits.AccountCircuitsMax
) : IWetwareService
{
    private readonly Lazy<RelayBudget> _budget = new(() => new(time, accountCircuitsMax));

    public string Name => Circuit.ServiceName;

    public Capability Open(PeerId account) =>
        Relay.Client.Serve(new RelayServer(find, timeout, _budget, reservations, account, network, time)).Capability;
}
