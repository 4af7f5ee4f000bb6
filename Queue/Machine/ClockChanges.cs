using Wetware.Capnp;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wetware.Queue.Messages;

namespace Wetware.Queue.Machine;

/// <summary>
/// Handles changes of the date (the time on the members' system clocks) and long gaps between commands, and moves the deadlines that depend
/// on them. A gap postpones expiries until a grace period has ended. These events are rare, so each one visits all timers or keys at once.
/// </summary>
/// <remarks>
/// A key expires at time 10 h. All nodes stop at 9 h, and their system clocks show 33 h when they start again. Either a day has passed or
/// the clocks are wrong, and deleting the key cannot be undone. So the gap of 24 h is added to its expiry, which becomes 34 h. If the
/// clocks are set back during the grace period, the gap shrinks by as much. When that period ends, the remaining gap is subtracted again.
/// </remarks>
internal static class ClockChanges
{
    public static bool IsAllowed(QueueState state, scoped in CommandReader command) =>
        command is { Kind: CommandKind.SetDate, Account: 0 } && state.Level >= FeatureLevel.Dates;

    /// <summary>Executes a command that sets the date. It runs before the command's time fires any timer.</summary>
    public static void SetDate(QueueState state, ulong time, scoped in CommandReader command)
    {
        var (date, started, grace) = Read(command);
        var before = state.Clock;
        state.SetClock(Math.Max(before, time));
        if (date > 0)
        {
            SetOffset(state, state.Dates.OffsetFor(state.Clock, date));
        }

        if (grace > 0 && before > 0 && Math.Min(started, state.Clock) >= before + ClockState.GapMin)
        {
            EndGrace(state);
            // Subtract one millisecond from the gap, so that old messages, whose times move forward by the gap, stay older than new ones.
            BeginGrace(state, state.Clock - before - 1, Math.Min(grace, QueueLimits.TimeToLiveMillisecondsMax));
        }
    }

    /// <summary>Ends the grace period: expiries that were postponed by the gap move back by it.</summary>
    public static void EndGrace(QueueState state)
    {
        if (state.Dates.Gap > 0)
        {
            ShiftExpiries(state, -(long)state.Dates.Gap);
        }

        state.Dates = new(state.Dates.Offset);
    }

    /// <summary>
    /// Whether only the grace period keeps a message from having expired. It is then neither delivered nor deleted. A lease sets it aside
    /// until that period ends, or the clocks are set back.
    /// </summary>
    public static bool IsOverdue(QueueState state, LiveQueue queue, int slot) =>
        state.Dates.Gap > 0
        && state.Dates.GraceEnd > state.Clock
        && queue.Lanes is null
        && state.Messages.Read(slot).State is not (MessageState.Leased or MessageState.Dead)
        && Times.HasPassed(state.Messages.DeliveryOf(slot).Expires, state.Clock + state.Dates.Gap)
        && state.Messages.OffsetOf(slot) < queue.Timeline.FindFrom(state.Dates.GapEnd, queue.NextOffset);

    private static (ulong Date, ulong Started, ulong Grace) Read(scoped in CommandReader command)
    {
        try
        {
            var wire = command.Raw.SetDate;
            return (wire.Date, wire.Started, wire.Grace);
        }
        catch (DecodeException)
        {
            return default;
        }
    }

    private static void BeginGrace(QueueState state, ulong gap, ulong grace)
    {
        state.Dates = new(state.Dates.Offset, gap, state.Clock, state.Keys.Revision, state.Clock + grace);
        ShiftExpiries(state, (long)gap);
        foreach (var queue in state.Queues.All)
        {
            // Postpone the expiry of dedupe keys too. Unlike other expiries, this is not undone after the grace period, because keys from
            // before and after the gap share one set.
            if (queue is { IsServing: true, Keys: { Since: > 0 } keys })
            {
                keys.RestoreSince(keys.Since + gap);
                state.Dirty.Add(queue);
            }
        }
    }

    private static void SetOffset(QueueState state, ulong offset)
    {
        var change = (long)offset - (long)state.Dates.Offset;
        if (change == 0)
        {
            return;
        }

        var unreal = Math.Min((ulong)Math.Max(0, change), state.Dates.Gap);
        state.Dates = state.Dates with { Offset = offset, Gap = state.Dates.Gap - unreal };
        foreach (var queue in state.Queues.All.Where(static queue => queue.IsServing))
        {
            foreach (var slot in queue.Timers.ToArray())
            {
                var isDated = state.Messages.TriesOf(slot) == DeliveryCount.Dated;
                if (isDated || (unreal > 0 && IsSetAside(state, slot)))
                {
                    state.Messages.Unseal(slot);
                    state.Messages[slot].Deadline = isDated ? Shift(state, state.Messages.Read(slot).Deadline, change) : state.Clock;
                    state.Timers.Update(queue, slot);
                    state.Messages.Seal(slot);
                }
            }

            queue.Timeline = queue.Timeline.Postpone(before: state.Dates.GapEnd, unreal);
            state.Dirty.Add(queue);
        }

        if (unreal > 0 && state.Dates.Gap < ClockState.GapMin)
        {
            EndGrace(state);
        }
    }

    private static bool IsSetAside(QueueState state, int slot) =>
        state.Level >= FeatureLevel.SkippedOverdue
        && state.Messages.Read(slot).State == MessageState.Delayed
        && state.Messages.Read(slot).Deadline == state.Dates.GraceEnd
        && state.Messages.DeliveryOf(slot).Expires > 0;

    /// <summary>Moves the expiry of the keys and messages from before the gap.</summary>
    private static void ShiftExpiries(QueueState state, long change)
    {
        state.Keys.ShiftExpiries(state.Dates.GapRevision, expires => Shift(state, expires, change));
        foreach (var queue in state.Queues.All.Where(static queue => queue.IsServing))
        {
            var firstNew = queue.Timeline.FindFrom(state.Dates.GapEnd, queue.NextOffset);
            foreach (var slot in queue.Timers.ToArray())
            {
                if (state.Messages.OffsetOf(slot) < firstNew && state.Messages.DeliveryOf(slot).Expires is > 0 and var expires)
                {
                    state.Messages.Unseal(slot);
                    state.Messages.SetExpiry(slot, Shift(state, expires, change));
                    state.Timers.Update(queue, slot);
                    state.Messages.Seal(slot);
                }
            }
        }
    }

    private static ulong Shift(QueueState state, ulong time, long change) =>
        (ulong)Math.Clamp((long)time + change, 1, (long)(state.Clock + QueueLimits.TimeToLiveMillisecondsMax));
}
