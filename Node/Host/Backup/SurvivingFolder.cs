using Wetware.Core;
using Wetware.Host.Consensus.Membership;

namespace Wetware.Host.Backup;

/// <summary>How far the Raft logs in the data folder of a stopped node reach.</summary>
/// <param name="Path">The folder.</param>
/// <param name="Peer">The node that owns the folder.</param>
/// <param name="IsMember">
/// False if the node is no longer a member at the end of its own log of group 1, because it was removed or replaced.
/// </param>
/// <param name="Ends">The last entry of each of its groups.</param>
internal sealed record SurvivingFolder(string Path, PeerId Peer, bool IsMember, IReadOnlyDictionary<GroupId, SurvivingFolder.End> Ends)
{
    public static SurvivingFolder Of(string path, PeerId peer, OfflineCluster groups)
    {
        var members = groups.First.Configuration;
        return new(
            path,
            peer,
            members.Voters.Concat(members.VotersOutgoing).Concat(members.Learners).Any(node => MemberInfo.IsOf(node, peer)),
            groups.All.ToDictionary(
                static one => one.Key,
                static one => new End(one.Value.Term, one.Value.Last, OfflineEffects.DateOf(one.Value))
            )
        );
    }

    /// <summary>The last entry of a log, and the date of its last command.</summary>
    public sealed record End(Term Term, LogIndex Index, DateTimeOffset? Date);
}
