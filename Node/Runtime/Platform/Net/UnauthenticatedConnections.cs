using Wetware.Core;

namespace Wetware.Host.Platform.Net;

/// <summary>
/// The connections that have not logged in yet. Their number is limited per address and in total, to leave room for connections that are
/// logged in. At a limit the oldest connection is closed, so that silent connections lock out no client. Safe for concurrent use.
/// </summary>
/// <param name="perAddressMax">The most connections from one address.</param>
/// <param name="max">The most connections.</param>
internal sealed class UnauthenticatedConnections(int perAddressMax, int max)
{
    private readonly Lock _gate = new();

    /// <summary>The connections, the oldest first.</summary>
    private readonly List<UnauthenticatedConnection> _all = [];

    /// <summary>Adds a connection. If there are too many, the oldest one is dismissed.</summary>
    public void Add(UnauthenticatedConnection pending)
    {
        UnauthenticatedConnection? oldest;
        lock (_gate)
        {
            oldest =
                _all.Count >= max ? _all[0]
                : _all.Count >= perAddressMax && _all.Count(other => other.Address.Equals(pending.Address)) >= perAddressMax
                    ? _all.Find(other => other.Address.Equals(pending.Address))
                : null;
            if (oldest is not null)
            {
                _all.Remove(oldest);
            }

            _all.Add(pending);
            Invariant.Check(_all.Count <= max);
        }

        oldest?.Dismiss();
    }

    /// <summary>Removes a connection that is logged in or closed; removing it again has no effect.</summary>
    public void Remove(UnauthenticatedConnection pending)
    {
        lock (_gate)
        {
            _all.Remove(pending);
        }
    }

    /// <summary>Closes the connections that are older than <c>age</c>.</summary>
    public void DismissOlderThan(TimeSpan age)
    {
        UnauthenticatedConnection[] old;
        lock (_gate)
        {
            old = [.. _all.Where(pending => pending.Age > age)];
        }

        foreach (var pending in old)
        {
            pending.Dismiss();
        }
    }
}
