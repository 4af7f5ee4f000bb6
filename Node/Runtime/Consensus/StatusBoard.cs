using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Protocol;
using Wetware.Raft;

namespace Wetware.Host.Consensus;

/// <summary>Publishes the status of a group from the Raft loop to all threads.</summary>
// The class need not be disposable: its CancellationTokenSource has no timer, and so no resources to release.
#pragma warning disable CA1001
internal sealed class StatusBoard(GroupId id, RawNode node, IReplicatedState state, ILogger logger)
#pragma warning restore CA1001
{
    // The highest index that was known to be committed when the node started. Until it is applied, the state is outdated. A new node has no
    // state until a leader has sent it.
    private readonly LogIndex _start = node.HardState.Commit > LogIndex.Zero ? node.HardState.Commit : new LogIndex(1);
    private volatile CancellationTokenSource _leadership = new();
    private readonly ChangeSignal _changed = new();
    private readonly ChangeSignal _membersChanged = new();
    private bool _hasToldOfRepair;

    // The leader's applied index at its first heartbeat in a term; null before that. A follower is ready once it has applied that index.
    private (Term Term, LogIndex Applied)? _goal;

    // Every command changes the indexes and the digest. They are stored here, and a status object is allocated only when a caller asks for
    // one. Guarded by the lock.
    private readonly Lock _gate = new();
    private (LogIndex Commit, LogIndex Applied, ulong Digest) _progress = (node.HardState.Commit, LogIndex.Zero, state.Digest);
    private GroupStatus? _status;

    /// <summary>
    /// The status as of its last change in leader, term, members or readiness. Its indexes and digest can be old, but reading it allocates
    /// nothing. Safe for concurrent use.
    /// </summary>
    public GroupStatus Topology { get; private set; } = Make(id, node, state, LogIndex.Zero, isReady: false, DigestState.Agreed);

    /// <summary>The status after the last step of the Raft loop.</summary>
    public GroupStatus Status
    {
        get
        {
            lock (_gate)
            {
                return _status ??= Topology with { Commit = _progress.Commit, Applied = _progress.Applied, Digest = _progress.Digest };
            }
        }
    }

    /// <summary>Completes when <see cref="Status"/> next changes, which every command does.</summary>
    public Task Changed => _changed.Next;

    /// <summary>Completes when the leader, the term or the members next change.</summary>
    public Task MembersChanged => _membersChanged.Next;

    /// <summary>
    /// Cancelled when the leader or the term changes. Read this token before reading the leader from the status. Otherwise, a change
    /// between the two reads would be missed.
    /// </summary>
    public CancellationToken Leadership => _leadership.Token;

    /// <summary>Whether the leader's last heartbeat said that this member is a voter, or will become one.</summary>
    public bool IsVotePlanned { get; set; }

    /// <summary>Called with the applied index in a heartbeat of the leader.</summary>
    public void Hear(LogIndex applied) => _goal = _goal?.Term == node.HardState.Term ? _goal : (node.HardState.Term, applied);

    /// <summary>Updates the status from the Raft core and the replicated state, and signals the waiters if it has changed.</summary>
    public void Publish(LogIndex applied, Term appliedTerm, bool serves, DigestState digests)
    {
        var before = Topology;
        var soft = node.SoftState;
        _goal = soft.Leader == NodeId.None ? null : _goal;
        // The state is current only once an entry of the current term is applied. Until then, a new leader may not know which earlier
        // entries are committed.
        var isCurrent = applied >= _start && appliedTerm == node.HardState.Term && !node.IsRepairing;
        var isReady = serves && isCurrent && (soft.Role == Role.Leader || applied >= _goal?.Applied);
        var awaitsVote = IsVotePlanned && !node.ConfState.Voters.Contains(node.Id);
        var isSame =
            before.IsReady == isReady
            && before.AwaitsVote == awaitsVote
            && before.IsJoint == node.ConfState.IsJoint
            && before.DigestState == digests
            && before.Leader == soft.Leader
            && before.IsLeader == (soft.Role == Role.Leader)
            && before.Term == node.HardState.Term
            && before.RepairsUpTo == node.RepairsUpTo;
        if (isSame && _progress.Applied == applied && _progress.Commit == node.HardState.Commit)
        {
            return;
        }

        isSame &= before.Level == state.Level && before.Voters == node.ConfState.Voters && before.Learners == node.ConfState.Learners;
        var now = isSame ? before : Make(id, node, state, applied, isReady, digests) with { AwaitsVote = awaitsVote };
        Set(now, (node.HardState.Commit, applied, applied == _progress.Applied ? _progress.Digest : state.Digest));
        if (now.IsReady && !before.IsReady)
        {
            Log.Ready(logger, id.Value, soft.Leader.ToString(), applied.Value);
        }

        if (before.Leader != soft.Leader || before.Term != now.Term)
        {
            // CancelAsync runs the callbacks of the token on the thread pool, not on the Raft loop.
            var over = _leadership;
            _leadership = new CancellationTokenSource();
            _ = over.CancelAsync();
        }

        if (before.Leader != soft.Leader)
        {
            Log.LeaderChanged(logger, id.Value, soft.Leader == NodeId.None ? "unknown" : soft.Leader.ToString(), now.Term.Value);
            if (soft.Leader != NodeId.None)
            {
                Metrics.LeaderChanges.Add(1);
            }
        }

        TellOfRepair();
        // The status is already set, so the waiters that this wakes read the new one.
        _changed.Raise();
        if (before.Leader != soft.Leader || before.Term != now.Term || before.Voters != now.Voters || before.Learners != now.Learners)
        {
            _membersChanged.Raise();
        }
    }

    /// <summary>Called when the group has ended on this node. The group may still run on other nodes.</summary>
    public void End()
    {
        Set(Topology with { Leader = NodeId.None, IsLeader = false, IsReady = false }, _progress);
        _changed.Raise();
        _membersChanged.Raise();
    }

    private void Set(GroupStatus topology, (LogIndex Commit, LogIndex Applied, ulong Digest) progress)
    {
        lock (_gate)
        {
            Topology = topology;
            _progress = progress;
            _status = null;
        }
    }

    private void TellOfRepair()
    {
        if (node.IsRepairing && !_hasToldOfRepair)
        {
            Log.FolderIsOld(logger, id.Value, node.RepairsUpTo.Value, node.LastIndex.Value);
            Metrics.Repairs.Add(1);
        }

        _hasToldOfRepair = node.IsRepairing;
    }

    private static GroupStatus Make(
        GroupId id,
        RawNode node,
        IReplicatedState state,
        LogIndex applied,
        bool isReady,
        DigestState digests
    ) =>
        new()
        {
            Group = id,
            Node = node.Id,
            Leader = node.SoftState.Leader,
            IsLeader = node.SoftState.Role == Role.Leader,
            Term = node.HardState.Term,
            Commit = node.HardState.Commit,
            Applied = applied,
            Digest = state.Digest,
            DigestState = digests,
            Level = state.Level,
            RepairsUpTo = node.RepairsUpTo,
            Voters = node.ConfState.Voters,
            Learners = node.ConfState.Learners,
            IsJoint = node.ConfState.IsJoint,
            IsReady = isReady,
        };
}
