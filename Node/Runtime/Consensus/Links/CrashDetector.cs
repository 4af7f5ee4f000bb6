using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Host.Platform.Net;

namespace Wetware.Host.Consensus.Links;

/// <summary>
/// Notices that the process of a member has ended: its connection closes, and its host refuses a new one. A frozen member or a lost host is
/// only silent, which the election timeout handles.
/// </summary>
internal sealed class CrashDetector(
    NodeId member,
    RaftLoop loop,
    PeerPool pool,
    Func<NodeId, (PeerId Peer, IReadOnlyList<Multiaddr> Addresses)?> find
)
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(250);

    private Task _watching = Task.CompletedTask;

    /// <summary>Watches the member until its connection closes. Called on the Raft loop while the two exchange messages.</summary>
    public void Watch()
    {
        if (_watching.IsCompleted && find(member) is { } target)
        {
            _watching = WatchAsync(target.Peer, target.Addresses);
        }
    }

    private async Task WatchAsync(PeerId peer, IReadOnlyList<Multiaddr> addresses)
    {
        RemoteNode? remote = null;
        try
        {
            remote = await pool.GetAsync(peer, addresses).ConfigureAwait(false);
            await remote.Closed.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            if (!remote.IsRelayed && Led().Any())
            {
                await pool.TryAsync(peer, [remote.Address]).ConfigureAwait(false);
            }
        }
        catch (WetwareException failure)
        {
            foreach (var group in remote is null || failure is UnansweredException ? [] : Led())
            {
                _ = loop.Post(new RaftEvent(RaftEventKind.Down, group.Id) { Node = member });
            }

            await Task.Delay(s_pause, loop.Time).ConfigureAwait(false);
        }
    }

    private IEnumerable<RaftGroup> Led() => loop.Groups.All.Where(group => group.Topology.Leader == member);
}
