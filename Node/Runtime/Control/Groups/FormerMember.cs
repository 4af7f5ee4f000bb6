using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Replication;
using Wetware.Protocol.Members;

namespace Wetware.Host.Control.Groups;

/// <summary>A member that gets no changes of the directory asks which replicas it can delete. One call at a time.</summary>
internal sealed class FormerMember(RaftGroup first, GroupPeers peers)
{
    private int _cursor;

    /// <summary>Asks the next member.</summary>
    /// <returns>The groups that do not count on this node; none if there is no answer.</returns>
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
