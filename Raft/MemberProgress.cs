using Wetware.Core;
using Wetware.Raft.Tracking;

namespace Wetware.Raft;

/// <summary>The progress of a member, as its leader sees it.</summary>
/// <param name="Node">The member.</param>
/// <param name="Match">The highest index up to which it is known to have all entries.</param>
/// <param name="Next">The next index that will be sent to it.</param>
/// <param name="IsLearner">Whether it receives entries without voting.</param>
/// <param name="RecentActive">
/// Whether the leader has heard from it since the last quorum check, which runs once per election timeout.
/// </param>
/// <param name="IsPaused">Whether sending to it is paused.</param>
/// <param name="NeedsSnapshot">Whether it needs a snapshot.</param>
/// <param name="RepairsUpTo">The last index of the acknowledged entries that it has lost; zero if it has lost none.</param>
public readonly record struct MemberProgress(
    NodeId Node,
    LogIndex Match,
    LogIndex Next,
    bool IsLearner,
    bool RecentActive,
    bool IsPaused,
    bool NeedsSnapshot,
    LogIndex RepairsUpTo
)
{
    internal static MemberProgress Of(Progress member) =>
        new(
            member.Id,
            member.Match,
            member.Next,
            member.IsLearner,
            member.RecentActive,
            member.IsPaused,
            member.State == ProgressState.Snapshot,
            member.RepairsUpTo
        );
}
