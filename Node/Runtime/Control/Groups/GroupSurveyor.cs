using Wetware.Core;
using Wetware.Host.Control.Placement;
using Wetware.Host.Replication;
using Wetware.Host.Services;

namespace Wetware.Host.Control.Groups;

/// <summary>
/// Reads the planned placement of all Raft groups (the directory), and asks all members about their replicas. Safe for concurrent use.
/// </summary>
/// <param name="directory">The planned members of the other groups.</param>
/// <param name="peers">The other members.</param>
/// <param name="sites">Describes the members for the planner.</param>
/// <param name="eligible">Returns, for each group that has an application's state machine, the members that can run it.</param>
internal sealed class GroupSurveyor(
    GroupDirectory directory,
    GroupPeers peers,
    GroupSites sites,
    Func<Task<Dictionary<GroupId, IReadOnlySet<NodeId>>>> eligible
)
{
    /// <summary>
    /// The placement of each group, with the members that can run its state machine. Only a linearizable read needs a quorum.
    /// </summary>
    public async Task<List<GroupPlace>> ReadPlacesAsync(bool isLinear)
    {
        var places = await directory.ReadAsync(isLinear).ConfigureAwait(false);
        var hosts = places.Count == 0 ? [] : await eligible().ConfigureAwait(false);
        return places.ConvertAll(place => place.WithHosts(hosts.GetValueOrDefault(place.Id)));
    }

    public async Task<ClusterSurvey> TakeAsync(bool isLinear, CancellationToken stop)
    {
        var places = await ReadPlacesAsync(isLinear).ConfigureAwait(false);
        var replicas = await peers.SurveyAsync(places.SelectMany(static place => place.Holders), stop).ConfigureAwait(false);
        return new(replicas, await sites.DescribeAsync(replicas).ConfigureAwait(false), places);
    }
}
