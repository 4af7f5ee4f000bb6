using Wetware.Core;
using Wetware.Raft;
using Wetware.Raft.Log;

namespace Wetware.Host.Consensus;

/// <summary>
/// Detects a Raft core that claims to have work but returns none. That happens when it cannot read committed entries from the log.
/// </summary>
internal static class ReadyCheck
{
    /// <exception cref="LogDamagedException">The core makes no progress.</exception>
    public static void RequireProgress(GroupId group, RawNode node, Ready ready)
    {
        var isEmpty =
            ready is { NeedsAppend: false, NeedsApply: false, SoftState: null } && ready.Messages.IsEmpty && ready.ReadStates.IsEmpty;
        if (isEmpty && node.HasReady)
        {
            throw new LogDamagedException(
                $"the log of group {group} cannot read entry {node.Applied.Next}; restart the node, and its peers will send the entry again"
            );
        }
    }
}
