using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Queue;

/// <summary>Removes the messages that the options of their queue do not keep: too old, or beyond its limits.</summary>
internal static class Retention
{
    /// <summary>Removes messages of all queues, at most as many as a purge, so that a command takes a few milliseconds.</summary>
    public static void Run(QueueState state)
    {
        var room = QueueLimits.PurgeCountMax;
        foreach (var queue in state.Queues.Retaining)
        {
            room -= queue.IsServing ? state.Purge(queue, FirstKept(queue, state.Clock), room) : 0;
            while (room > 0 && queue is { IsServing: true, Options.DropsOldest: true } && IsOver(queue))
            {
                room -= state.Purge(queue, queue.NextOffset, 1);
            }

            Invariant.Check(room >= 0);
        }
    }

    /// <summary>Forgets the keys of queues that remember them for a time only. Before a command, so that it finds no older ones.</summary>
    public static void ForgetKeys(QueueState state)
    {
        foreach (var queue in state.Queues.Retaining)
        {
            if (queue.IsServing && queue.Keys?.Forget(state.Clock) == true)
            {
                state.Touch(queue);
            }
        }
    }

    /// <summary>When the next message or dedupe key expires or changes its state, in Unix milliseconds; 0 if there is none.</summary>
    public static ulong NextDue(QueueState state)
    {
        var due = state.NextDue;
        foreach (var queue in state.Queues.Retaining)
        {
            if (queue is { IsServing: true, Options.RetentionMilliseconds: > 0, Live: > 0 })
            {
                // What the last command had no room for is due at once.
                due = Times.Earliest(due, Math.Max(queue.Timeline.FirstEnd + queue.Options.RetentionMilliseconds, state.Clock));
            }

            if (queue is { IsServing: true, Options.DropsOldest: true } && IsOver(queue))
            {
                due = Times.Earliest(due, state.Clock);
            }

            // During a memory alarm, no command of a publisher would make the queue forget.
            if (queue is { IsServing: true, Options.DedupeMilliseconds: > 0, Keys.Count: > 0 })
            {
                due = Times.Earliest(due, queue.Keys.Since + queue.Options.DedupeMilliseconds);
            }
        }

        return due;
    }

    private static bool IsOver(LiveQueue queue) => queue.Live > queue.MessagesMax || queue.Bytes > queue.BytesMax;

    private static ulong FirstKept(LiveQueue queue, ulong clock) =>
        queue.Options.RetentionMilliseconds == 0 || clock < queue.Options.RetentionMilliseconds
            ? 0
            : queue.Timeline.FindFrom(clock - queue.Options.RetentionMilliseconds + 1, queue.NextOffset);
}
