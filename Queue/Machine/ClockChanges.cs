using Wetware.Capnp;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wetware.Queue.Messages;

namespace Wetware.Queue.Machine;

/// <summary>
/// Changes the <see cref="ClockState"/>, and the deadlines that depend on it. A gap postpones every expiry by its length. If the members'
/// clocks go back during the grace period, that much time has never passed; the rest is taken back at the end. These events are rare, so
/// each passes all timers or keys at once.
/// </summary>
internal static class ClockChanges
{
    public static bool IsAllowed(QueueState state, scoped in CommandReader command) =>
        command is { Kind: CommandKind.SetDate, Account: 0 } && state.Level >= ClusterLevel.Fifth;

    /// <summary>Executes the command, before its time has any other effect.</summary>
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
            // One less, so that older messages keep earlier times than new ones.
            BeginGrace(state, state.Clock - before - 1, Math.Min(grace, QueueLimits.TimeToLiveMillisecondsMax));
        }
    }

    /// <summary>Lets the gap count, if there is one.</summary>
    public static void EndGrace(QueueState state)
    {
        if (state.Dates.Gap > 0)
        {
            ShiftExpiries(state, -(long)state.Dates.Gap);
        }

        state.Dates = new(state.Dates.Offset);
    }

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
            // Keys from both sides of the gap share a set, so the gap never counts for them.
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
                if (state.Messages.TriesOf(slot) == DeliveryCount.Dated)
                {
                    state.Messages.Unseal(slot);
                    state.Messages[slot].SortKey = Shift(state, state.Messages.DueOf(slot), change);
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
