using Wetware.Cli.Connections;
using Wetware.Client;
using Wetware.Core;

namespace Wetware.Cli.Discovery;

/// <summary>
/// The Raft node ids of the members, as one node knows them. Reading them needs no leader, so <c>ww ls</c> still works without one.
/// </summary>
internal sealed class MemberIds(IEnumerable<NodeId> members)
{
    private readonly ILookup<string, NodeId> _byName = members.Distinct().ToLookup(static member => member.ToString());

    public static MemberIds None { get; } = new([]);

    /// <summary>Reads the ids from the connected node. The result is empty if the client may not see the members.</summary>
    public static async Task<MemberIds> ReadAsync(WetwareSession session, TimeSpan timeout, CancellationToken stop)
    {
        try
        {
            var groups = await RequestTimeout.WithinAsync(timeout, session.StatusAsync, stop);
            return new(groups.SelectMany(static group => group.Voters.Concat(group.Learners).Append(group.Node)));
        }
        catch (WetwareException denial) when (denial.Reason == FailureReason.Denied)
        {
            return None;
        }
    }

    /// <summary>
    /// The Raft node id of a peer. Null if the peer is not a member, or if it has two ids because a new data folder is replacing its old
    /// one.
    /// </summary>
    public string? Of(in PeerId peer) => _byName[NodeName.Of(peer)].ToArray() is [var only] ? only.ToFullString() : null;
}
