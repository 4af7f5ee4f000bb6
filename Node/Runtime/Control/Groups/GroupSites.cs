using Wetware.Core;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Control.Placement;
using Wetware.Protocol;
using Wetware.Protocol.Members;

namespace Wetware.Host.Control.Groups;

/// <summary>
/// Describes the members of the cluster for the planner, which chooses the members of each Raft group. Safe for concurrent use.
/// </summary>
/// <param name="members">Their identities.</param>
/// <param name="describe">Returns their state. Only the leader of group 1 knows for how long they have been silent.</param>
/// <param name="deadAfter">How long a member must be silent before its replicas are rebuilt on other nodes.</param>
internal sealed class GroupSites(MemberDirectory members, Func<Task<IReadOnlyList<MemberStatus>>> describe, TimeSpan deadAfter)
{
    private volatile Dictionary<(NodeId, GroupId), LogIndex> _applied = [];
    private volatile List<Site> _last = [];

    /// <param name="survey">The replicas of the members that answer.</param>
    public async Task<List<Site>> DescribeAsync(List<GroupStatus> survey)
    {
        var before = _applied;
        var replicas = survey.ToLookup(static replica => replica.Node);
        var applied = new Dictionary<(NodeId, GroupId), LogIndex>();
        var sites = new List<Site>();
        foreach (var member in await describe().ConfigureAwait(false))
        {
            var traffic = 0UL;
            foreach (var replica in replicas[member.Node].Where(static replica => replica.Group != GroupInfo.First))
            {
                applied[(member.Node, replica.Group)] = replica.Applied;
                traffic +=
                    before.TryGetValue((member.Node, replica.Group), out var old) && old < replica.Applied ? replica.Applied - old : 0;
            }

            // Fall back to the last known zone: gossip forgets the zone of a node that is down.
            var zone = member.Zone.Length > 0 ? member.Zone : _last.Find(site => site.Node == member.Node)?.Zone ?? "";
            var isDead = member.Silent >= deadAfter;
            var isUp = replicas.Contains(member.Node);
            var departure = replicas[member.Node].FirstOrDefault()?.Departure ?? Departure.None;
            sites.Add(
                new Site(member.Node, zone)
                {
                    IsDead = isDead,
                    IsUp = isUp,
                    IsDrained = member.IsDrained,
                    Departure = departure,
                    IsOpen =
                        isUp && departure == Departure.None && !isDead && !member.IsDrained && members.Find(member.Node) is { Votes: true },
                    FreeBytes = replicas[member.Node].FirstOrDefault()?.FreeBytes ?? 0,
                    Traffic = traffic,
                }
            );
        }

        _applied = applied;
        _last = sites;
        return sites;
    }
}
