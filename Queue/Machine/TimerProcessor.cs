using Wetware.Protocol.Queues;

namespace Wetware.Queue.Machine;

/// <summary>
/// Processes the timers that are due: ends leases, delays and the pauses of lanes (rate-limited sub-queues), and removes expired messages
/// and keys. At cluster level 1, a command does all of it. From level 2 on, a command does one step (a limited number of items), and the
/// rest is overdue until later commands have done it. The leader proposes ticks, which are otherwise empty commands, for that. A step
/// depends only on the replicated state.
/// </summary>
/// <remarks>
/// A million leases expire in the same millisecond. Ending them all would block the Raft loop for so long that the leader could lose its
/// leadership. The limit counts items and not time, because every replica must stop at the same item.
/// </remarks>
internal static class TimerProcessor
{
    /// <summary>How many items of overdue work a command does.</summary>
    public static int StepOf(QueueState state, bool isTick) =>
        !isTick && HasBacklog(state) ? Limits.BacklogStepItemsMax : Limits.StepItemsMax;

    /// <summary>Advances the clock, and does the work that precedes a command.</summary>
    /// <param name="state">The state.</param>
    /// <param name="time">The time of the command. An earlier one than the clock's leaves the clock as it is.</param>
    /// <param name="isTick">Whether the command is a tick.</param>
    /// <returns>The size of the command's step, in items.</returns>
    public static int Advance(QueueState state, ulong time, bool isTick)
    {
        if (!state.IsBounded)
        {
            DoAll(state, time);
            return Limits.StepItemsMax;
        }

        // While older work is overdue, a client's command does only a small step. Ticks do the large ones.
        var step = StepOf(state, isTick);
        state.SetClock(Math.Max(state.Clock, time));
        if (Times.HasPassed(state.Dates.GraceEnd, state.Clock))
        {
            ClockChanges.EndGrace(state);
        }

        state.AdvanceLanes(step / Limits.TreeItemCost);
        RunTimers(state, step);
        var keys = state.Keys.Count;
        state.Keys.Expire(state.Clock, step / Limits.TreeItemCost);

        // For the statistics, a step that leaves work overdue counts as fully used.
        state.Work += Times.HasPassed(state.NextDue, state.Clock) ? step : (keys - state.Keys.Count) * Limits.TreeItemCost;
        Retention.RemoveOld(state, step);
        return step;
    }

    /// <summary>
    /// Runs some overdue timers of a queue that a command uses. The queue's own clients thus pay for its overdue work, and cannot add
    /// timers faster than the timers are processed.
    /// </summary>
    public static void CatchUp(QueueState state, LiveQueue queue, int most)
    {
        if (state.IsBounded)
        {
            RunTimers(state, queue, most);
        }
    }

    /// <summary>
    /// Calls <see cref="CatchUp"/> for one item, once for each message of a run (many enqueues in one operation). So a run has the same
    /// effect as its single enqueues.
    /// </summary>
    public static void CatchUpEach(QueueState state, LiveQueue queue, int messages)
    {
        for (var left = messages; left > 0 && HasOverdueTimer(state, queue); left--)
        {
            CatchUp(state, queue, 1);
        }
    }

    /// <summary>Whether a message has expired but its timer has not run yet. Nobody may receive such a message.</summary>
    public static bool HasExpired(QueueState state, int slot) =>
        state.IsBounded
        && Times.HasPassed(state.Messages.DueOf(slot), state.Clock)
        && Times.HasPassed(state.Messages.DeliveryOf(slot).Expires, state.Clock);

    private static void DoAll(QueueState state, ulong time)
    {
        if (time <= state.Clock)
        {
            return;
        }

        state.SetClock(time);
        state.AdvanceLanes(int.MaxValue);
        while (Times.HasPassed(state.Timers.NextDue, time))
        {
            RunFirstTimer(state, state.Timers.First);
        }

        state.Keys.ExpireAll(time);
    }

    private static bool HasBacklog(QueueState state) => Times.HasPassed(state.NextDue, state.Clock) || Retention.HasBacklog(state);

    /// <summary>Half of the step runs timers in the order of their times. All queues with overdue timers share the other half.</summary>
    private static void RunTimers(QueueState state, int step)
    {
        for (var left = step / 2; Times.HasPassed(state.Timers.NextDue, state.Clock); left -= RunFirstTimer(state, state.Timers.First))
        {
            if (left <= 0)
            {
                FairShare.Run(
                    state,
                    state.Queues.All,
                    step / 2,
                    static (state, queue) => HasOverdueTimer(state, queue),
                    static (state, queue, most) => RunTimers(state, queue, most)
                );
                return;
            }
        }
    }

    private static int RunTimers(QueueState state, LiveQueue queue, int most)
    {
        var done = 0;
        while (done < most && HasOverdueTimer(state, queue))
        {
            done += RunFirstTimer(state, queue);
        }

        return done;
    }

    private static bool HasOverdueTimer(QueueState state, LiveQueue queue) =>
        queue.IsServing && Times.HasPassed(queue.Timers.NextDue, state.Clock);

    /// <returns>
    /// The cost of the timer in items. A dead letter costs more, because it gets a record and is copied to another queue.
    /// </returns>
    private static int RunFirstTimer(QueueState state, LiveQueue queue)
    {
        var slot = queue.Timers.First;
        ref readonly var message = ref state.Messages.Read(slot);
        var dies = message.State == MessageState.Leased && state.Lifecycle.IsLastAttempt(queue, slot);
        var cost = dies ? Limits.TreeItemCost + (queue.DeadLetters.Length > 0 ? message.Payload.Length / Limits.StepItemBytes : 0) : 1;
        state.Lifecycle.Due(queue, slot);
        state.Work += cost;
        return cost;
    }
}
