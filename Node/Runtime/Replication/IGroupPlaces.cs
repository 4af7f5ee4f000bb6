using Wetware.Core;

namespace Wetware.Host.Replication;

/// <summary>
/// Knows which members have the replicas of each placement group (every Raft group except group 1). Safe for concurrent use.
/// </summary>
internal interface IGroupPlaces
{
    /// <summary>The planned members of each placement group, as of the latest read.</summary>
    IReadOnlyDictionary<GroupId, GroupPlace> Places { get; }

    /// <summary>Reads the planned members of all placement groups.</summary>
    /// <exception cref="WetwareException">The read is linearizable, and group 1 has no quorum.</exception>
    Task<List<GroupPlace>> ReadAsync(bool isLinear = true);
}
