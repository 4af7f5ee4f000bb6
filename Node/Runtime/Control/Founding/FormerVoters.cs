using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Host.Consensus;
using Wetware.Host.Membership;
using Wetware.Host.Platform.Loops;
using Wetware.Host.Platform.Net;

namespace Wetware.Host.Control.Founding;

/// <summary>
/// Dials the addresses of former voters. A host there may have lost its disk, and start again without knowing its cluster. The leader does
/// the dialling; if there is no leader, every voter does. Current voters need no such search, because members connect to them all the time.
/// The connection pool limits the rate.
/// </summary>
/// <param name="group">Group 1, the Raft group of all members. It remembers the addresses of a few former voters.</param>
/// <param name="table">The known nodes.</param>
/// <param name="pool">The connections to other nodes. It reports when another node answers than the expected one.</param>
/// <param name="pulse">The shared timer that starts each round.</param>
/// <param name="introduce">Receives the address of a former voter that answers, but is not in the routing table.</param>
internal sealed class FormerVoters(RaftGroup group, TableView table, PeerPool pool, Pulse pulse, Action<Multiaddr> introduce)
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(1);

    /// <summary>Dials the former voters periodically, until the node stops.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        while (true)
        {
            var changed = group.Changed;
            await (group.Directory.Places.Count == 0 ? changed.WaitAsync(stop) : Task.CompletedTask).ConfigureAwait(false);
            await pulse.NextAsync(s_interval, stop).ConfigureAwait(false);
            var status = group.Status;
            if (
                group.Directory.Places.Count > 0
                && status.Voters.Contains(status.Node)
                && (status.IsLeader || status.Leader == NodeId.None)
            )
            {
                // A former voter's own record proves nothing: it can stay for longer than the wiped host listens for its cluster.
                foreach (var place in group.Directory.Places.Where(place => !IsListed(place, except: place.Peer)))
                {
                    _ = MeetAsync(place);
                }
            }
        }
    }

    private bool IsListed(Multiaddr place, PeerId except) =>
        table.AddressesBut(except).Select(Endpoints.ToEndPoint).Contains(Endpoints.ToEndPoint(place));

    private async Task MeetAsync(Multiaddr place)
    {
        // The address must name a peer. Otherwise, the pool would not own the connection, and it would leak.
        Invariant.Check(!place.Peer.IsNone);
        try
        {
            _ = await pool.MeetAsync(place).ConfigureAwait(false);
            if (!IsListed(place, except: PeerId.None))
            {
                introduce(place);
            }
        }
        catch (WetwareException)
        {
            // Either nothing listens at the address, or a different peer does, which the pool has already reported.
        }
    }
}
