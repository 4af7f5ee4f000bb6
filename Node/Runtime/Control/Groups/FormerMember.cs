using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Replication;
using Wetware.Protocol.Members;

namespace Wetware.Host.Control.Groups;

/// <summary>
/// Lets a node that no longer receives the placement of groups, such as a removed member, ask which replicas it can delete. Not safe for
/// concurrent use.
/// </summary>
internal sealed class FormerMember(RaftGroup first, GroupPeers peers)
{
    private int _cursor;

    /// <summary>Asks the next member of group 1, in rotation, where the groups are placed.</summary>
    /// <returns>The groups that do not list this node as a wanted, leaving or spare replica; empty if there is no answer.</returns>
    public async Task<List<GroupPlace>> FindLeftAsync(CancellationToken stop)
    {
        var others = first.Status.Voters.AddRange(first.Status.Learners).Remove(peers.Self);
        try
        {
            return others.IsEmpty
                ? []
                : await peers
                    .CallAsync(others[_cursor = (_cursor + 1) % others.Length], GroupPeers.Patience / 3, AskAsync, stop)
                    .ConfigureAwait(false);
        }
        catch (WetwareException)
        {
            // No answer. The node's health conditions already report that it has no leader.
            return [];
        }
    }

    private async Task<List<GroupPlace>> AskAsync(Protocol.Wire.Consensus.Client member, CancellationToken limit)
    {
        using var answer = member.Places(peers.Self.Value, first.Directory.History, limit);
        var wire = (await answer.ConfigureAwait(false)).Places;
        var places = Enumerable.Range(0, Math.Min(wire.Count, GroupInfo.GroupsMax)).Select(i => GroupPlace.Decode(wire[i].Span));
        return [.. places.OfType<GroupPlace>().Where(place => !place.IsAt(peers.Self))];
    }
}
