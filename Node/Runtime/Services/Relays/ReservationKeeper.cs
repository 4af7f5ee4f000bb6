using Microsoft.Extensions.Logging;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Core.Threading;
using Wetware.Host.Platform.Net;
using Wetware.Protocol.Wire;

namespace Wetware.Host.Services.Relays;

/// <summary>
/// Keeps a reservation at each relay in this node's advertised addresses. A reservation lets the relay reach this node over the connection
/// that this node has opened. The capability that this node gives the relay is a relay service too, which leads only to this node's
/// listeners. So a connection through it is accepted like any other.
/// </summary>
/// <param name="self">This node.</param>
/// <param name="bound">Returns the addresses on which this node listens.</param>
/// <param name="pool">The connections to other nodes.</param>
/// <param name="timeout">The time for one attempt.</param>
/// <param name="logger">Logs lost and renewed reservations.</param>
internal sealed class ReservationKeeper(PeerId self, Func<IEnumerable<Multiaddr>> bound, PeerPool pool, TimeSpan timeout, ILogger logger)
{
    /// <summary>The pause before the next attempt. The pool adds longer ones while the relay cannot be dialed.</summary>
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(500);

    /// <summary>Runs until it is cancelled.</summary>
    /// <param name="advertised">The addresses of this node. Those without a relay are ignored.</param>
    /// <param name="stop">Ends it.</param>
    public Task RunAsync(IEnumerable<Multiaddr> advertised, CancellationToken stop) =>
        Task.WhenAll(advertised.Select(address => address.TrySplitCircuit(out var relay) ? KeepAsync(relay, stop) : Task.CompletedTask));

    private async Task KeepAsync(Multiaddr relay, CancellationToken stop)
    {
        var failures = new LogThrottle(linesAtOnce: 1, secondsEach: 60, pool.Time);
        // Let the relay's account use all slots for relayed connections: the relay connects on behalf of all its clients, and limits each
        // of them itself.
        var doors = new RelayService(
            peer => peer == self ? [.. bound()] : [],
            timeout,
            new Reservations(),
            pool.Network,
            pool.Time,
            Limits.CircuitsMax
        );
        for (var retry = new Retry(s_pause, pool.Time); !stop.IsCancellationRequested; )
        {
            try
            {
                var remote = await ReserveAsync(relay, doors, stop).ConfigureAwait(false);
                Log.Reserved(logger, relay.ToString());
                await remote.Closed.WaitAsync(stop).ConfigureAwait(false);
            }
            catch (Exception failure) when (failure is WetwareException or OperationCanceledException)
            {
                if (!stop.IsCancellationRequested && failures.TryTake(out _))
                {
                    Log.NotReserved(logger, relay.ToString(), failure is WetwareException ? failure.Message : "no answer");
                }
            }

            await retry.DelayAsync(stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task<RemoteNode> ReserveAsync(Multiaddr relay, RelayService doors, CancellationToken stop)
    {
        var remote = await pool.MeetAsync(relay).WaitAsync(stop).ConfigureAwait(false);
        using var limit = stop.WithTimeout(timeout, pool.Time);
        using var door = new Relay.Client(doors.Open(remote.Peer));
        var request = Circuit.RelayOf(remote.Session).ReserveRequest();
        request.Params.SetDoor(door);
        using var answer = request.Send(limit.Token);
        _ = await answer.ConfigureAwait(false);
        return remote;
    }
}
