using Wetware.Core;

namespace Wetware.Host.Net;

/// <summary>
/// The connections that have not logged in yet. Each address has a share of them, and all together leave room for those that are logged in.
/// At a limit the oldest connection is closed, so that silent connections lock out no client. Safe for concurrent use.
/// </summary>
/// <param name="perAddressMax">The most connections from one address.</param>
/// <param name="max">The most connections.</param>
internal sealed class Strangers(int perAddressMax, int max)
{
    private readonly Lock _gate = new();

    /// <summary>The oldest first.</summary>
    private readonly List<Stranger> _all = [];

    /// <summary>Adds a connection. If there are too many, the oldest one is dismissed.</summary>
    public void Add(Stranger stranger)
    {
        Stranger? oldest;
        lock (_gate)
        {
            oldest =
                _all.Count >= max ? _all[0]
                : _all.Count >= perAddressMax && _all.Count(other => other.Address.Equals(stranger.Address)) >= perAddressMax
                    ? _all.Find(other => other.Address.Equals(stranger.Address))
                : null;
            if (oldest is not null)
            {
                _all.Remove(oldest);
            }

            _all.Add(stranger);
            Invariant.Check(_all.Count <= max);
        }

        oldest?.Dismiss();
    }

    /// <summary>Removes a connection that is logged in or closed; removing it again has no effect.</summary>
    public void Remove(Stranger stranger)
    {
        lock (_gate)
        {
            _all.Remove(stranger);
        }
    }

    /// <summary>Dismisses the connections that are older.</summary>
    public void DismissOlderThan(TimeSpan age)
    {
        Stranger[] old;
        lock (_gate)
        {
            old = [.. _all.Where(stranger => stranger.Age > age)];
        }

        foreach (var stranger in old)
        {
            stranger.Dismiss();
        }
    }
}
