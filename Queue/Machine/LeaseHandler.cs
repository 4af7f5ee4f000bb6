using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wetware.Queue.Messages;
using Wetware.Queue.Sessions;
using Wetware.Queue.Storage;

namespace Wetware.Queue.Machine;

/// <summary>
/// Executes lease commands. A message that is damaged on this replica is leased like any other, and the reply leaves its payload out, so
/// that the client fetches the payload with a separate query. From cluster level 2 on, command sessions store replies for retries without
/// payloads, so no replicated state depends on whether a payload can be read.
/// </summary>
/// <param name="state">The queues and messages.</param>
/// <param name="reply">Receives the leased messages.</param>
internal sealed class LeaseHandler(QueueState state, ReplyWriter reply)
{
    private readonly int[] _leased = new int[QueueLimits.LeaseCountMax];

    /// <summary>The ready messages of the last lease, while runs are inserted behind them.</summary>
    private readonly List<int> _leaders = [];

    /// <summary>The number of messages in the last reply if it lacks their payloads; otherwise 0.</summary>
    private int _pending;

    private LeaseHint _hint;

    /// <summary>Whether the last command asked which acks can wait, and its queue lets them.</summary>
    private bool _acksCanWait;

    /// <summary>Whether the last command's queue limits its concurrency or its rate.</summary>
    private bool _isLimited;

    /// <inheritdoc cref="LeasedMessage.IsAwaited"/>
    private bool _isAwaited;

    /// <inheritdoc cref="LeasedMessage.StartWithin"/>
    private ushort _startWithin;

    /// <summary>When the leases of the last command expire.</summary>
    private ulong _deadline;

    /// <summary>
    /// Leases ready messages, up to the command's limits on their number and bytes, and within the queue's limits and the fixed ones
    /// for one lease command.
    /// </summary>
    public void Lease(scoped in CommandReader command)
    {
        if (command.LeaseVisibility is 0 or > (uint)QueueLimits.DelayMillisecondsMax || command.LeaseCount > QueueLimits.LeaseCountMax)
        {
            reply.Status(QueueStatus.Malformed, 0, state.Clock);
            return;
        }

        if (state.Queues.Find(command.LeaseQueue) is not { } queue)
        {
            reply.Status(state.Queues.WhyAbsent(command.LeaseQueue), 0, state.Clock);
            return;
        }

        if (UseRules.Consume(state, queue, command.Raw.Lease.Application) is not QueueStatus.Ok and var refusal)
        {
            reply.Status(refusal, 0, state.Clock);
            return;
        }

        TimerProcessor.CatchUp(state, queue, (int)command.LeaseCount);
        var sharing = state.Level >= FeatureLevel.PoisonIsolation && queue.Lanes is null ? command.LeaseSharing : LeaseSharing.Unknown;
        var canBeFar = state.Level >= FeatureLevel.DistantLimits && queue.Options.HasLeaseLimits && command.LeaseReportsBacklog;
        var spare = canBeFar ? queue.SpareAllowance(state.Clock) : 0;
        var isPrefetch = canBeFar && command.LeaseMayWait;
        var most = (int)Math.Min(command.LeaseCount, isPrefetch ? spare : queue.Allowance(state.Clock));
        _deadline = state.Clock + command.LeaseVisibility;
        var count = Take(command, queue, sharing, most, out var isCohort);
        if (count == 0 && isCohort)
        {
            reply.NeedsIdleConsumer(state.Clock);
            return;
        }

        // Runs get only the room that no ready message needs, so a busy group keeps no other waiting.
        if (state.Level >= FeatureLevel.GroupRuns && command.LeaseRunLength > 0 && queue is { Ready: 0, Waiting: > 0, Lanes: null })
        {
            count = AddRuns(command, queue, count, most);
        }

        if (count > 0)
        {
            queue.Rate?.Start(state.Clock, (uint)count, mayWait: isPrefetch);
        }

        if (count > 1 && isCohort)
        {
            state.Lifecycle.MarkCohort(_leased.AsSpan(0, count));
        }

        var hasWindows = state.Level >= FeatureLevel.PrefetchWindows;
        var left = queue.Ready > 0 && queue.Allowance(state.Clock) > 0 ? LeaseHint.Backlog : LeaseHint.Drained;
        _hint = hasWindows && command.LeaseReportsBacklog ? left : LeaseHint.None;
        if (isPrefetch && spare == 0)
        {
            _hint = LeaseHint.NearLimit;
        }

        _startWithin = (ulong)count <= spare ? queue.Rate?.StartWithin ?? ushort.MaxValue : default;
        _acksCanWait =
            state.Level >= FeatureLevel.DeferredAcks
            && command.LeaseReportsBacklog
            && queue is { Lanes: null, IsHalfFull: false, Options.ConcurrencyMax: 0 };
        _isLimited = queue.Options.HasLeaseLimits;
        _isAwaited = state.Level >= FeatureLevel.AwaitedLeases && command.LeaseReportsBacklog && queue.AwaitsAcks;
        if (count == 1 && (sharing == LeaseSharing.Batch || (hasWindows && sharing == LeaseSharing.Window && queue.Ready == 0)))
        {
            state.Lifecycle.MarkOnly(_leased[0]);
        }

        var isBare = command.Session != 0 && state.Level >= FeatureLevel.BareLeaseReplies;
        _pending = isBare ? count : 0;
        Write(count, isBare);
    }

    /// <summary>Rewrites the reply to the last lease with its payloads, after the session has stored the version without them.</summary>
    /// <param name="isAwaited">Whether a client waits for the reply on this replica. If none does, no payload is read.</param>
    /// <returns>Whether the reply was rewritten.</returns>
    public bool AddPayloads(bool isAwaited)
    {
        var isRewritten = _pending > 0 && isAwaited;
        if (isRewritten)
        {
            Write(_pending, isBare: false);
        }

        _pending = 0;
        return isRewritten;
    }

    /// <summary>Repeats the reply that a session has kept, with the payloads of the messages that still exist.</summary>
    public void Repeat(QueueId id, ReadOnlySpan<byte> kept)
    {
        var first = state.Level >= FeatureLevel.BareLeaseReplies ? QueueCodec.DecodeReply(kept.ToArray()) : null;
        if (first is null || !first.Messages.Any(static message => message.IsLeftOut) || state.Queues.Find(id) is not { } queue)
        {
            reply.Repeat(kept);
            return;
        }

        // A repeated command can name another queue than the original, with larger messages. So the size limit is applied again.
        var room = QueueLimits.LeaseBytesMax;
        var hint = (LeaseHint)first.Failed;
        reply.BeginMessages(first.Messages.Count, first.Clock, Enum.IsDefined(hint) ? hint : LeaseHint.None);
        for (var i = 0; i < first.Messages.Count; i++)
        {
            var message = first.Messages[i];
            var tries = new DeliveryCount(message.Token.Lease, message.Attempts, message.IsAlone ? LeaseMark.Suspect : LeaseMark.None);
            var delivery = new Delivery(message.Deadline, 0, 0, tries);
            var slot = queue.Index.Find(message.Token.Offset);
            var length = slot == 0 ? int.MaxValue : state.Messages.Read(slot).Payload.Length;
            var content = default(Content);
            var isInline = length <= Math.Min(room, QueueLimits.InlineBytesMax) && TryRead(slot, out content);
            room -= isInline ? length : 0;
            reply.Message(i, message.Token.Offset, delivery, content, message.Priority, isLarge: !isInline);
            reply.Advise(i, message.AckCanWait, message.IsLimited, message.IsAwaited, message.Follows, message.StartWithin);
        }

        reply.Finish();
    }

    /// <summary>Leases the first ready messages into <see cref="_leased"/>: ordinary ones, or one <see cref="Cohort"/> of suspects.</summary>
    /// <returns>Their number. It is 0 if suspects are next, and the consumer is busy.</returns>
    private int Take(scoped in CommandReader command, LiveQueue queue, LeaseSharing sharing, int most, out bool isCohort)
    {
        var bytesMax = command.LeaseBytesMax;
        var (count, bytes, adjacent) = (0, 0, 0);
        var (visible, skipped) = (Retention.FirstVisible(state, queue), 0);
        var mark = sharing == LeaseSharing.Unknown ? LeaseMark.None : LeaseMark.Shared;
        isCohort = false;
        while (
            count < most
            && skipped < QueueLimits.LeaseCountMax
            && !(command.LeaseIdleOnly && queue.Lanes?.HasIdle == false)
            && state.Lifecycle.Offer(queue) is not 0 and var first
        )
        {
            if (state.Messages.OffsetOf(first) < visible || TimerProcessor.HasExpired(state, first))
            {
                state.Lifecycle.Discard(queue, first);
                skipped++;
                continue;
            }

            if (state.Level >= FeatureLevel.SkippedOverdue && ClockChanges.IsOverdue(state, queue, first))
            {
                state.Lifecycle.SetAside(queue, first, state.Dates.GraceEnd);
                skipped++;
                continue;
            }

            bytes += state.Messages.Read(first).Payload.Length;
            var tries = state.Messages.TriesOf(first);
            var isSuspect = sharing != LeaseSharing.Unknown && tries.Mark == LeaseMark.Suspect;
            if (count > 0 && (bytes > bytesMax || isSuspect != isCohort))
            {
                break;
            }

            if (isSuspect)
            {
                isCohort = true;
                if (sharing == LeaseSharing.Busy)
                {
                    break;
                }

                if (count == 0)
                {
                    adjacent = Cohort.CountAdjacent(state.Messages, first, most);
                }

                most = Math.Min(most, Cohort.SizeMax(tries, adjacent));
                if (count >= most)
                {
                    break;
                }
            }

            _leased[count++] = state.Lifecycle.LeaseNext(queue, command.LeaseVisibility, mark);
        }

        return count;
    }

    /// <summary>Lends the next messages of their groups with the leased ones, in equal shares, and puts each run behind its leader.</summary>
    /// <returns>The new number of messages.</returns>
    private int AddRuns(scoped in CommandReader command, LiveQueue queue, int count, int most)
    {
        var messages = state.Messages;
        var room = most - count;
        var bytesLeft = command.LeaseBytesMax;
        var runsLeft = 0;
        _leaders.Clear();
        foreach (var slot in _leased.AsSpan(0, count))
        {
            _leaders.Add(slot);
            bytesLeft -= messages.Read(slot).Payload.Length;
            runsLeft += FirstOfRun(queue, slot) == 0 ? 0 : 1;
        }

        var visible = Retention.FirstVisible(state, queue);
        count = 0;
        foreach (var leader in _leaders)
        {
            _leased[count++] = leader;
            var first = FirstOfRun(queue, leader);
            var share = first == 0 ? 0 : Math.Min(command.LeaseRunLength, room / runsLeft--);
            for (var slot = first; slot != 0 && share > 0; slot = queue.Groups.After(slot, first))
            {
                var bytes = messages.Read(slot).Payload.Length;
                var isCurrent = messages.OffsetOf(slot) >= visible && !ClockChanges.IsOverdue(state, queue, slot);
                if (bytes > bytesLeft || !isCurrent || !GroupRuns.CanLend(messages, slot, _deadline))
                {
                    break;
                }

                GroupRuns.Lend(messages, slot, queue.LeaseFloor);
                _leased[count++] = slot;
                bytesLeft -= bytes;
                share--;
                room--;
            }
        }

        return count;
    }

    private int FirstOfRun(LiveQueue queue, int leader) =>
        GroupRuns.CanLead(state.Messages, leader) ? queue.Groups.FirstWaiting(state.Messages.GroupOf(leader)) : 0;

    private void Write(int count, bool isBare)
    {
        reply.BeginMessages(count, state.Clock, _hint);
        for (var i = 0; i < count; i++)
        {
            var (slot, length) = (_leased[i], state.Messages.Read(_leased[i]).Payload.Length);
            var content = default(Content);
            var isWanted = length <= (isBare ? 0 : QueueLimits.InlineBytesMax);
            var isInline = isWanted && TryRead(slot, out content);
            if (isWanted && !isInline && state.Level < FeatureLevel.DamageTolerance)
            {
                reply.MarkIncomplete();
            }

            var priority = state.Messages.Read(slot).Priority;
            var delivery = state.Messages.DeliveryOf(slot);
            var follows = GroupRuns.IsLent(state.Messages, slot);
            if (follows)
            {
                delivery = delivery with { At = _deadline, Tries = delivery.Tries with { Attempts = delivery.Tries.Attempts + 1 } };
            }

            if (state.Dates.Offset > 0 && state.Queues.Find(new QueueId((uint)state.Messages.QueueOf(slot)))!.IsOfClients)
            {
                delivery = delivery with { At = state.Dates.DateOf(delivery.At) };
            }

            var holdsUpNone = delivery.Group == 0 || (i + 1 < count && GroupRuns.IsLent(state.Messages, _leased[i + 1]));
            var ackCanWait = _acksCanWait && holdsUpNone && delivery.Tries.Mark != LeaseMark.Suspect;
            reply.Message(i, state.Messages.OffsetOf(slot), delivery, content, priority, isLarge: !isInline);
            reply.Advise(i, ackCanWait, _isLimited, _isAwaited, follows, _startWithin);
        }

        reply.Finish();
    }

    /// <summary>
    /// Reads a message, and returns false if it is damaged. At cluster level 1, a damaged message is replaced by zeros of the same length.
    /// The sizes of stored replies decide when sessions are evicted, so they must be equal on all replicas.
    /// </summary>
    private bool TryRead(int slot, out Content content)
    {
        var message = state.Messages.Read(slot);
        var health = state.Payloads.Inspect(message, state.Messages.QueueOf(slot), state.Messages.OffsetOf(slot), out var stored);
        content =
            health == PayloadHealth.Sound ? Content.Split(stored, message.Payload.HasHeaders)
            : state.Level < FeatureLevel.DamageTolerance ? Content.Blank(stored, message.Payload.HasHeaders)
            : default;
        return health == PayloadHealth.Sound;
    }
}
