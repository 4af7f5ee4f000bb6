using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Protocol.Wire;

namespace Wetware.Host.Net;

/// <summary>
/// The doors of peers that accept no connections, one for each peer. A door belongs to the session that has brought it.
/// Safe for concurrent use.
/// </summary>
internal sealed class Reservations
{
    private readonly Lock _gate = new();
    private readonly Dictionary<PeerId, (object Session, Relay.Client Door)> _doors = [];

    /// <summary>Keeps a door in the place of an earlier one. Takes over the reference.</summary>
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

    /// <summary>Releases the door of a peer, unless a later session has replaced it.</summary>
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

    /// <summary>Connects to a peer through its door; null if it has none.</summary>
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
