using Wetware.Core;

namespace Wetware.Client;

/// <summary>
/// Decides whether the commands of a Raft group go directly to its leader, or through the node of the session. Safe for concurrent use.
/// Invariant: all commands in flight take the same route, unless that route has failed.
/// </summary>
/// <remarks>
/// Node 2 is forwarding batch A to the leader when the connection to the leader opens. If batch B used the new connection at once, it could
/// arrive before A. So B follows A through node 2, or waits in its batcher, and the route changes when nothing is in flight.
/// </remarks>
internal sealed class LeaderChoice
{
    /// <summary>
    /// A direct connection to the leader is opened once this many commands were forwarded within a second. For many clients with few
    /// commands each, it is cheaper if followers forward them in batches.
    /// </summary>
    private const int ForwardedMin = 64;

    private static readonly TimeSpan s_window = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private volatile LeaderLink? _current;
    private volatile LeaderLink? _wanted;
    private int _inFlight;
    private int _forwarded;
    private long _windowStart;

    /// <summary>Whether the route will change once the commands in flight have ended.</summary>
    public bool IsChanging => Usable(_wanted) != Usable(_current);

    /// <summary>Chooses the route of a command, which counts as in flight until <see cref="End"/>.</summary>
    /// <param name="links">The direct connections to leaders that belong to the session's node; null if there can be none.</param>
    /// <returns>The direct connection to use; null to send the command through the session's node.</returns>
    public LeaderLink? Begin(LeaderLinks? links)
    {
        lock (_gate)
        {
            _current = _inFlight++ == 0 ? Usable(_wanted) : Usable(_current);
            return _current is { } link && link.Owner == links ? link.Use() : null;
        }
    }

    public void End()
    {
        lock (_gate)
        {
            Invariant.Check(--_inFlight >= 0);
        }
    }

    /// <summary>Updates the wanted route from an answer, which names the leader if the command was forwarded.</summary>
    /// <param name="home">The session's node.</param>
    /// <param name="from">The link that has answered; null if the session's node has answered.</param>
    /// <param name="leader">The peer id of the node to which the command was forwarded; empty if it was not.</param>
    public void Learn(GrantedServices home, LeaderLink? from, ReadOnlySpan<byte> leader)
    {
        if (home.Leaders is not { } links)
        {
            return;
        }

        if (leader.IsEmpty)
        {
            _wanted = from;
        }
        else if (from is not null)
        {
            // The former leader has forwarded the command. Commands return to the node of the session, whose answers name the new leader.
            _wanted = null;
        }
        else if (IsBusy() && PeerId.TryFromBytes(leader, out var peer))
        {
            _wanted = links.Open(peer);
        }
    }

    private static LeaderLink? Usable(LeaderLink? link) => link is { IsOpen: true } ? link : null;

    /// <summary>
    /// Counts a forwarded command. Returns true at every <see cref="ForwardedMin"/>-th one, if that many came within a second.
    /// </summary>
    private bool IsBusy()
    {
        lock (_gate)
        {
            if (_forwarded++ == 0)
            {
                _windowStart = TimeProvider.System.GetTimestamp();
            }

            _forwarded %= ForwardedMin;
            return _forwarded == 0 && TimeProvider.System.GetElapsedTime(_windowStart) <= s_window;
        }
    }
}
