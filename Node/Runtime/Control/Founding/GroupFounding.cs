using System.Buffers;
using Wetware.Core;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Host.Consensus.Storage;
using Wetware.Queue;
using Wetware.Raft;

namespace Wetware.Host.Control.Founding;

/// <summary>
/// Bootstraps a Raft group on this node, or abandons the group while it has no data. Its methods must be called on the Raft loop.
/// </summary>
/// <param name="id">The group.</param>
/// <param name="node">The group's Raft instance on this node.</param>
/// <param name="state">The group's replicated state.</param>
/// <param name="log">Its log.</param>
/// <param name="level">The cluster level of a new group.</param>
internal sealed class GroupFounding(GroupId id, RawNode node, IReplicatedState state, ILogWriter log, int level)
{
    /// <summary>Whether a digest is that of a state to which no client has written anything. Safe for concurrent use.</summary>
    public static bool IsBlank(ulong digest) => BlankState.Digests.Contains(digest);

    /// <summary>Makes this node the only voter of a new group, unless it has joined one in the meantime.</summary>
    /// <param name="self">This node.</param>
    /// <param name="now">The time, which becomes part of the group's id.</param>
    /// <param name="then">Receives whether the group was founded. Called on the Raft loop.</param>
    public void Found(MemberInfo self, DateTimeOffset now, Action<bool> then)
    {
        Invariant.Check(IsBlank(state.Digest));
        var members = MemberDirectory.Found(self, former: null, now);
        log.StoreSnapshot(
            id,
            new SnapshotMetadata(new LogIndex(1), new Term(1), ConfState.OfVoters(self.Node)),
            output =>
            {
                members.Save(output);
                output.Write(BlankState.At(level).Snapshot);
            },
            stored => then(stored is not null && node.TryFound(stored))
        );
    }

    /// <summary>Makes this node campaign for leadership at once, if it is the only voter.</summary>
    public void Lead()
    {
        if (node.ConfState is { Voters: [var only], VotersOutgoing.IsEmpty: true } && only == node.Id)
        {
            node.Campaign();
        }
    }

    /// <summary>
    /// Abandons this node's empty cluster, so that the node can restart and join another one. Stops the Raft loop by throwing, but only if
    /// the state is blank and all log entries are applied. No acknowledged write is lost: a majority stores each one, and a node that
    /// stores one has a state that is not blank, or an unapplied entry.
    /// </summary>
    /// <returns>False if the group continues.</returns>
    /// <exception cref="GaveWayException">The group has ended on this node.</exception>
    public bool GiveWay() => IsBlank(state.Digest) && node.Applied == node.LastIndex ? throw new GaveWayException() : false;
}
