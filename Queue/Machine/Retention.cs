using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Queue.Machine;

/// <summary>
/// Removes the messages that their queue's retention options no longer allow, because they are too old or exceed its limits.
/// </summary>
internal static class Retention
{
    /// <summary>
    /// Removes excess messages after a command. From cluster level 2 on, it removes at most <c>step</c>. At level 1, it removes as many as
    /// one purge command does.
    /// </summary>
    public static void Run(QueueState state, int step)
    {
        if (state.IsBounded)
        {
            FairShare.Run(
                state,
                state.Queues.Retaining,
                step,
                static (state, queue) => HasExcess(state, queue),
                static (state, queue, most) => Remove(state, queue, most)
            );
            return;
        }

        var room = QueueLimits.PurgeCountMax;
        foreach (var queue in state.Queues.Retaining)
        {
            room -= queue.IsServing ? Remove(state, queue, room) : 0;
            Invariant.Check(room >= 0);
        }
    }

    /// <summary>Removes at most <c>step</c> messages that are too old. Called before a command.</summary>
    public static void RemoveOld(QueueState state, int step) =>
        FairShare.Run(
            state,
            state.Queues.Retaining,
            step,
            static (state, queue) => HasOld(state, queue),
            static (state, queue, most) => state.Lifecycle.Purge(queue, FirstKept(state, queue), most)
        );

    /// <summary>Whether any queue still has messages that its retention limits say to remove.</summary>
    public static bool HasBacklog(QueueState state)
    {
        var (queues, i) = (state.Queues.Retaining, 0);
        while (i < queues.Count && !HasExcess(state, queues[i]))
        {
            i++;
        }

        return i < queues.Count;
    }

    /// <summary>The offset below which nobody may receive messages, because they are too old and their removal is overdue.</summary>
    public static ulong FirstVisible(QueueState state, LiveQueue queue) =>
        state.IsBounded && HasOld(state, queue) ? FirstKept(state, queue) : 0;

    /// <summary>Forgets the dedupe keys whose window has passed. Called before a command, so that the command does not find them.</summary>
    public static void ForgetKeys(QueueState state)
    {
        foreach (var queue in state.Queues.Retaining)
        {
            if (queue.IsServing && queue.Keys?.Forget(state.Clock, state.ForgottenKeys) == true)
            {
                state.Dirty.Add(queue);
            }
        }
    }

    /// <summary>When the next message or dedupe key expires or changes its state, in Unix milliseconds; 0 if there is none.</summary>
    public static ulong NextDue(QueueState state)
    {
        var due = Times.Earliest(state.NextDue, state.Dates.GraceEnd);
        foreach (var queue in state.Queues.RateLimited)
        {
            if (queue.NextStart > state.Clock)
            {
                due = Times.Earliest(due, queue.NextStart);
            }
        }

        foreach (var queue in state.Queues.Retaining)
        {
            if (queue is { IsServing: true, Options.RetentionMilliseconds: > 0, Live: > 0 })
            {
                // Removals that did not fit into the last command are due at once.
                due = Times.Earliest(due, Math.Max(FirstDue(state, queue), state.Clock));
            }

            if (queue is { IsServing: true, Options.DropsOldest: true } && IsOver(queue))
            {
                due = Times.Earliest(due, state.Clock);
            }

            // Dedupe keys need their own deadline. While memory is short, the node refuses publishes, so it may be that no other command
            // comes to free the keys.
            if (queue is { IsServing: true, Options.DedupeMilliseconds: > 0, Keys.Count: > 0 })
            {
                due = Times.Earliest(due, queue.Keys.Since + queue.Options.DedupeMilliseconds);
            }
        }

        return due;
    }

    private static int Remove(QueueState state, LiveQueue queue, int most)
    {
        var count = state.Lifecycle.Purge(queue, FirstKept(state, queue), most);
        while (count < most && queue.Options.DropsOldest && IsOver(queue))
        {
            count += state.Lifecycle.Purge(queue, queue.NextOffset, 1);
        }

        return count;
    }

    private static bool HasExcess(QueueState state, LiveQueue queue) =>
        HasOld(state, queue) || (queue is { IsServing: true, Options.DropsOldest: true } && IsOver(queue));

    private static bool HasOld(QueueState state, LiveQueue queue) =>
        queue is { IsServing: true, Options.RetentionMilliseconds: > 0, Live: > 0 } && FirstDue(state, queue) <= state.Clock;

    /// <summary>
    /// When the oldest messages of a queue become too old. A gap (a long time without commands) counts towards their age only once a grace
    /// period after it has ended.
    /// </summary>
    private static ulong FirstDue(QueueState state, LiveQueue queue) =>
        queue.Timeline.FirstEnd
        + queue.Options.RetentionMilliseconds
        + (queue.Timeline.FirstEnd < state.Dates.GapEnd ? state.Dates.Gap : 0);

    private static bool IsOver(LiveQueue queue) => queue.Live > queue.MessagesMax || queue.LimitedBytes > queue.BytesMax;

    private static ulong FirstKept(QueueState state, LiveQueue queue)
    {
        if (queue.Options.RetentionMilliseconds == 0 || state.Clock < queue.Options.RetentionMilliseconds)
        {
            return 0;
        }

        var kept = state.Clock - queue.Options.RetentionMilliseconds + 1;
        return queue.Timeline.FindFrom(kept < state.Dates.GapEnd ? kept - Math.Min(kept, state.Dates.Gap) : kept, queue.NextOffset);
    }
}
