using Wetware.Host.Consensus.Membership;
using Wetware.Raft;
using Wetware.Raft.Log;

namespace Wetware.Host.Control.Repair;

/// <summary>
/// Finds the members that the log names, so that a repair can ask them. A member that joined after a damaged entry is in no configuration
/// that this node has applied.
/// </summary>
internal static class LoggedMembers
{
    /// <summary>The members named by the configuration changes that follow the snapshot, in log order.</summary>
    public static List<MemberInfo> Read(GroupLog group)
    {
        var members = new List<MemberInfo>();
        foreach (var entry in group.ReadConfChanges())
        {
            if (ConfChangeV2.TryDecode(entry, out var change) && MemberInfo.Decode(change.Context.Span) is { } named)
            {
                members.Add(named);
            }
        }

        return members;
    }
}
