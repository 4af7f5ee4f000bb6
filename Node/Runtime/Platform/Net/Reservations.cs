using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Protocol.Wire;

namespace Wetware.Host.Platform.Net;

/// <summary>
/// The relay reservations of peers that accept no connections, one for each peer. A reservation is a capability through which this
/// node connects back to the peer. It belongs to the session that made it. Safe for concurrent use.
/// </summary>
internal sealed class Reservations
{
    private readonly Lock _gate = new();
    private readonly Dictionary<PeerId, (object Session, Relay.Client Door)> _doors = [];

    /// <summary>Stores a peer's reservation, and releases any earlier one. Takes ownership of the reference.</summary>
    public void Add(PeerId peer, object session, Relay.Client door)
    {
        (object Session, Relay.Client? Door) earlier;
        lock (_gate)
        {
            earlier = _doors.GetValueOrDefault(peer);
            _doors[peer] = (session, door);
        }

        earlier.Door?.Dispose();
    }

    /// <summary>Releases a peer's reservation, unless a later session has replaced it.</summary>
    public void Remove(PeerId peer, object session)
    {
        (object Session, Relay.Client Door) found;
        lock (_gate)
        {
            if (!_doors.TryGetValue(peer, out found) || !ReferenceEquals(found.Session, session))
            {
                return;
            }

            _doors.Remove(peer);
        }

        found.Door.Dispose();
    }

    /// <summary>Connects to a peer through its reservation; null if it has none.</summary>
    public async Task<Circuit?> OpenAsync(PeerId peer, CancellationToken cancellationToken)
    {
        Relay.Client door;
        lock (_gate)
        {
            if (!_doors.TryGetValue(peer, out var found))
            {
                return null;
            }

            door = found.Door.AddRef();
        }

        using (door)
        {
            return await Circuit.OpenAsync(door, peer, owned: null, cancellationToken).ConfigureAwait(false);
        }
    }
}
