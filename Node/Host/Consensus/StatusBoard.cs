using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Protocol;
using Wetware.Raft;

namespace Wetware.Host.Consensus;

/// <summary>Publishes the status of a group from its loop to all threads.</summary>
// A cancelled source without a timer has no resources to release.
#pragma warning disable CA1001
internal sealed class StatusBoard(GroupId id, RawNode node, IStateMachine machine, ILogger logger)
#pragma warning restore CA1001
{
    // The highest index that was known to be committed when the node started. Until it is applied, the state is outdated. A new node has no
    // state until a leader has sent it.
    private readonly LogIndex _start = node.HardState.Commit > LogIndex.Zero ? node.HardState.Commit : new LogIndex(1);
    private volatile CancellationTokenSource _leadership = new();
    private readonly ChangeSignal _changed = new();
    private readonly ChangeSignal _membersChanged = new();
    private bool _hasToldOfRepair;

    // What the leader had applied at its first heartbeat; null before that.
    private (Term Term, LogIndex Applied)? _goal;

    /// <summary>The status after the last step of the loop.</summary>
    public GroupStatus Status { get; private set; } = Make(id, node, machine, LogIndex.Zero, isReady: false, DigestState.Agreed);

    /// <summary>Completes when <see cref="Status"/> next changes, which every command does.</summary>
    public Task Changed => _changed.Next;

    /// <summary>Completes when the leader, the term or the members next change.</summary>
    public Task MembersChanged => _membersChanged.Next;

    /// <summary>
    /// Cancelled when the leader or the term changes. To wait for the leader, read this property first, then the leader, and then wait.
    /// </summary>
    public CancellationToken Leadership => _leadership.Token;

    /// <summary>Called with the applied index in a heartbeat of the leader.</summary>
    public void Hear(LogIndex applied) => _goal = _goal?.Term == node.HardState.Term ? _goal : (node.HardState.Term, applied);

    /// <summary>Publishes whatever is different.</summary>
    public void Publish(LogIndex applied, Term appliedTerm, bool serves, DigestState digests)
    {
        var before = Status;
        var soft = node.SoftState;
        _goal = soft.Leader == NodeId.None ? null : _goal;
        // Only an entry of the leader's own term proves that all earlier ones are known.
        var isCurrent = applied >= _start && appliedTerm == node.HardState.Term && !node.IsRepairing;
        var isReady = serves && isCurrent && (soft.Role == Role.Leader || applied >= _goal?.Applied);
        if (
            before.IsReady == isReady
            && before.DigestState == digests
            && before.Applied == applied
            && before.Leader == soft.Leader
            && before.IsLeader == (soft.Role == Role.Leader)
            && before.Term == node.HardState.Term
            && before.Commit == node.HardState.Commit
            && before.RepairsUpTo == node.RepairsUpTo
        )
        {
            return;
        }

        Status = Make(id, node, machine, applied, isReady, digests);
        if (Status.IsReady && !before.IsReady)
        {
            Log.Ready(logger, id.Value, soft.Leader.ToString(), applied.Value);
        }

        if (before.Leader != soft.Leader || before.Term != Status.Term)
        {
            // Its callbacks run on the thread pool, not on the loop.
            var over = _leadership;
            _leadership = new CancellationTokenSource();
            _ = over.CancelAsync();
        }

        if (before.Leader != soft.Leader)
        {
            Log.LeaderChanged(logger, id.Value, soft.Leader == NodeId.None ? "unknown" : soft.Leader.ToString(), Status.Term.Value);
            if (soft.Leader != NodeId.None)
            {
                Metrics.LeaderChanges.Add(1);
            }
        }

        TellOfRepair();
        // Callers that read the status from here on see the new one.
        _changed.Raise();
        if (
            before.Leader != soft.Leader
            || before.Term != Status.Term
            || before.Voters != Status.Voters
            || before.Learners != Status.Learners
        )
        {
            _membersChanged.Raise();
        }
    }

    /// <summary>Called when the group has ended on this node. It may have a leader elsewhere.</summary>
    public void End()
    {
        Status = Status with { Leader = NodeId.None, IsLeader = false, IsReady = false };
        _changed.Raise();
        _membersChanged.Raise();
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

    private static GroupStatus Make(GroupId id, RawNode node, IStateMachine machine, LogIndex applied, bool isReady, DigestState digests) =>
        new()
        {
            Group = id,
            Node = node.Id,
            Leader = node.SoftState.Leader,
            IsLeader = node.SoftState.Role == Role.Leader,
            Term = node.HardState.Term,
            Commit = node.HardState.Commit,
            Applied = applied,
            Digest = machine.Digest,
            DigestState = digests,
            Level = machine.Level,
            RepairsUpTo = node.RepairsUpTo,
            Voters = node.ConfState.Voters,
            Learners = node.ConfState.Learners,
            IsReady = isReady,
        };
}
