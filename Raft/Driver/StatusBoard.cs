using Wetware.Core;
using Wetware.Raft.Driver.Replicas;

namespace Wetware.Raft.Driver;

/// <summary>Passes the state of a member from its thread to all others. Only a reader allocates. Safe for concurrent use.</summary>
internal sealed class StatusBoard
{
    private readonly List<(string Address, RaftRole Role, ulong? Lag)> _members = [];
    private (Term Term, string? Leader, LogIndex Last, LogIndex Commit, LogIndex Applied) _own;

    public void Set(Replica replica)
    {
        var (node, roster, applied) = replica.State;
        lock (_members)
        {
            _own = (node.HardState.Term, replica.Leader, node.LastIndex, node.HardState.Commit, applied);
            _members.Clear();
            foreach (var (id, address) in roster.Seats)
            {
                _members.Add((address, RoleOf(node, id), node.TryProgress(id, out var progress) ? node.LastIndex - progress.Match : null));
            }
        }
    }

    /// <summary>Called when the member has stopped, and so knows no leader.</summary>
    public void End()
    {
        lock (_members)
        {
            _own.Leader = null;
            for (var i = 0; i < _members.Count; i++)
            {
                var (address, role, _) = _members[i];
                _members[i] = (address, role == RaftRole.Leader ? RaftRole.Voter : role, null);
            }
        }
    }

    public RaftStatus Read()
    {
        lock (_members)
        {
            var members = _members.OrderBy(static one => one.Address, StringComparer.Ordinal);
            return new(
                _own.Term.Value,
                _own.Leader,
                _own.Last.Value,
                _own.Commit.Value,
                _own.Applied.Value,
                [.. members.Select(static one => new RaftPeerStatus(one.Address, one.Role, one.Lag))]
            );
        }
    }

    private static RaftRole RoleOf(RawNode node, NodeId id)
    {
        if (id == node.SoftState.Leader)
        {
            return RaftRole.Leader;
        }

        return node.Core.Tracker.Find(id) is { IsVoter: true } ? RaftRole.Voter : RaftRole.Learner;
    }
}
