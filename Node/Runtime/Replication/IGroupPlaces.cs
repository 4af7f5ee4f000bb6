using Wetware.Core;

namespace Wetware.Host.Replication;

/// <summary>Knows which members have the replicas of each group after the first. Safe for concurrent use.</summary>
internal interface IGroupPlaces
{
    /// <summary>The planned members of each placement group, as of the latest read.</summary>
    IReadOnlyDictionary<GroupId, GroupPlace> Places { get; }

    /// <summary>Reads the places.</summary>
    /// <exception cref="WetwareException">The read is linearizable, and the first group has no quorum.</exception>
    Task<List<GroupPlace>> ReadAsync(bool isLinear = true);
}
