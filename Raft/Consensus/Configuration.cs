using Wetware.Core;
using Wetware.Raft.Tracking;

namespace Wetware.Raft.Consensus;

/// <summary>Changes this node's view of the Raft configuration: the members of the group and their roles.</summary>
internal static class Configuration
{
    /// <summary>Applies a committed change. Returns null, or the reason for which every node rejects it.</summary>
    public static string? Apply(RaftCore core, ConfChangeV2 change)
    {
        var error = Draft(core.Tracker.Config, change, out var draft);
        if (error is null)
        {
            Install(core, draft);
            React(core);
        }

        return error;
    }

    /// <summary>Computes the configuration after a change. Returns null, or the reason for which every node rejects it.</summary>
    public static string? Draft(ConfState config, ConfChangeV2 change, out ConfDraft draft)
    {
        draft = new ConfDraft(config);
        return change.LeavesJoint ? draft.LeaveJoint()
            : change.EntersJoint(out var autoLeave) ? draft.EnterJoint(autoLeave, change.Changes.AsSpan())
            : draft.Simple(change.Changes.AsSpan());
    }

    /// <summary>Installs a stored configuration, and resets the progress of all members. Returns null, or why it is invalid.</summary>
    public static string? Restore(RaftCore core, ConfState config)
    {
        var draft = new ConfDraft(config);
        if (draft.Check() is { } error)
        {
            return error;
        }

        core.Tracker.Clear();
        Install(core, draft);
        return null;
    }

    /// <summary>Replaces the log and the configuration by a leader's snapshot, if the snapshot is newer. Returns whether it did.</summary>
    public static bool MaybeRestore(RaftCore core, Snapshot snapshot)
    {
        Invariant.Check(core.Role == Role.Follower);
        var meta = snapshot.Metadata;
        if (meta.Index <= core.Log.Committed || !meta.ConfState.Contains(core.Id) || new ConfDraft(meta.ConfState).Check() is not null)
        {
            return false;
        }

        if (core.Log.Matches(meta.Index, meta.Term))
        {
            // The log already has the snapshot's last entry, so it is kept. The snapshot only proves that this entry is committed.
            core.Log.CommitTo(meta.Index);
            return false;
        }

        core.Log.Restore(snapshot);
        var error = Restore(core, meta.ConfState);
        Invariant.Check(error is null);
        return true;
    }

    private static void Install(RaftCore core, ConfDraft draft) => core.Tracker.Install(draft, id => NewMember(core, id));

    private static Progress NewMember(RaftCore core, NodeId id)
    {
        var bytesMax = core.Config.InflightBytesMax == 0 ? ulong.MaxValue : core.Config.InflightBytesMax;
        return Progress.ForNewMember(id, core.Log.LastIndex, core.Config.InflightMessagesMax, bytesMax);
    }

    /// <summary>
    /// Adapts a leader to a new configuration: a leader that is no longer a voter steps down if <c>StepDownOnRemoval</c> is set. A leader
    /// that is still a voter recomputes the commit index for the new quorum.
    /// </summary>
    private static void React(RaftCore core)
    {
        if (core.Role != Role.Leader)
        {
            return;
        }

        if (core.Tracker.Find(core.Id) is not { IsLearner: false })
        {
            if (core.Config.StepDownOnRemoval)
            {
                core.BecomeFollower(core.Term, NodeId.None);
            }

            return;
        }

        // A smaller quorum may already have some uncommitted entries, which are then committed. Both branches send entries to new members
        // at once.
        if (LeaderSteps.MaybeCommit(core))
        {
            Reading.Resume(core);
            Replication.BroadcastAppend(core);
        }
        else
        {
            Replication.BroadcastMissing(core);
        }

        Reading.Release(core);
        if (core.Tracker.Find(core.Transferee) is not ({ IsIncoming: true } or { IsOutgoing: true }))
        {
            core.Transferee = NodeId.None;
        }
    }
}
