using Wetware.Core;
using Wetware.Host.Replication;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Services.Queues.Splits;

/// <summary>
/// Decides how a split (a move of queues to a new group) continues when one of its groups is recovered or dropped. While the moving queues
/// are out of service, the surviving group is authoritative. A surviving source copies them to the new group again. A surviving new group
/// keeps them if it has all of them; otherwise, they stay in the source.
/// </summary>
internal static class SplitRecovery
{
    /// <summary>
    /// Returns the changes of the split's keys and of the directory of queues, which must be part of the transaction in group 1 that starts
    /// the recovery of the lost group.
    /// </summary>
    /// <exception cref="WetwareException">The decision needs the new group, which does not answer.</exception>
    public static async Task<QueueOperation[]> DecideAsync(
        SplitPlan plan,
        GroupId lost,
        IGroupRouter groups,
        TimeSpan patience,
        CancellationToken stop
    )
    {
        if ((plan.Source != lost && plan.Target != lost) || plan.IsAt(SplitPlan.Moved))
        {
            return [];
        }

        if (!plan.IsAt(SplitPlan.Closed))
        {
            return
            [
                QueueOperation.Expect(SplitPlan.Closed, 0),
                QueueOperation.Expect(SplitPlan.Moved, 0),
                QueueOperation.Delete(SplitPlan.Copying),
            ];
        }

        var isPaused = QueueOperation.Expect(SplitPlan.Closed, plan.Stage.Revision);
        if (plan.Target == lost)
        {
            // The target has lost its copies of the queues. Give the stage key a new revision, so that a node that saw those copies in
            // service cannot complete the split.
            return [isPaused, QueueOperation.Put(SplitPlan.Closed, default)];
        }

        if (!await groups.AnswersAsync(plan.Target, patience, stop).ConfigureAwait(false))
        {
            throw new WetwareException(
                FailureReason.Conflict,
                $"a split may have moved queues of group {lost} to group {plan.Target}, which does not answer either; recover that one first"
            );
        }

        var copies = await plan.ListInAsync(plan.Target, groups, stop).ConfigureAwait(false);
        var isOpen =
            copies is [var first, ..]
            && (await groups.AskAsync(QueueQuery.Stats(plan.After(first.Id.Value)), stop).ConfigureAwait(false)).Status == QueueStatus.Ok;
        QueueOperation[] end = [isPaused, QueueOperation.Delete(SplitPlan.Closed)];
        return isOpen ? [.. end, .. plan.Redirect(copies), QueueOperation.Put(SplitPlan.Moved, default)] : end;
    }

    /// <summary>
    /// Puts the queues of a recovered group back in service, because its replica may have missed the end of a split. The caller then
    /// deletes the queues that the directory places in another group.
    /// </summary>
    public static async Task ReopenAsync(GroupId group, IGroupRouter groups, CancellationToken stop)
    {
        // Open the complete copies. An incomplete copy does not open, and Revert deletes it.
        foreach (var step in new[] { TransferStep.Open, TransferStep.Revert })
        {
            var command = new Transfer(step).Encode(RequestKind.Command);
            while ((await groups.ExecuteAsync(group, command, stop).ConfigureAwait(false)).Status == QueueStatus.QueueNotEmpty)
            {
                stop.ThrowIfCancellationRequested();
            }
        }
    }
}
