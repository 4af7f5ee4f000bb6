using Wetware.Core;
using Wetware.Protocol.Queues;
using Wetware.Queue.Frontier;
using Wetware.Queue.Messages;
using Wetware.Queue.Storage;

namespace Wetware.Queue;

/// <summary>
/// The states of a message and their transitions, from its enqueue to its removal: delayed, waiting for earlier messages of its message
/// group, ready, leased, dead. Each transition updates the counts, lists and timers of the queue, and the digest (the hash of the
/// replicated state). A slot is a message's number in the message store. Callers check first that a transition is allowed.
/// </summary>
internal sealed class MessageLifecycle(QueueState owner)
{
    private readonly MessageStore _messages = owner.Messages;
    private readonly PayloadStore _payloads = owner.Payloads;
    private readonly TimerSchedule _timers = owner.Timers;
    private readonly DirtyQueues _dirty = owner.Dirty;
    private byte[] _scratch = [];

    /// <summary>Called at the end of a command. Each Raft group would otherwise keep a copy of its largest message with headers.</summary>
    public void DropLargeScratch()
    {
        if (_scratch.Length > Limits.PayloadChunkBytes)
        {
            _scratch = [];
        }
    }

    /// <summary>Adds a message at the queue's next offset.</summary>
    public ulong Enqueue(LiveQueue queue, in NewMessage added)
    {
        if (queue.Backlog is { } backlog)
        {
            backlog.Add(queue.Lanes is null ? 0 : (int)added.Group, added.Priority, added.Payload);
            queue.Lanes?.Pack((int)added.Group, 1);
            _dirty.Add(queue);
            return queue.Accepted - 1;
        }

        var stored = Content.Join(added.Headers, added.Payload, ref _scratch);
        return Enqueue(queue, stored, !added.Headers.IsEmpty, owner.HashOf(stored), added);
    }

    /// <summary>Adds a message that the queue can never take as a dead letter, with the reason.</summary>
    public ulong EnqueueDead(LiveQueue queue, in NewMessage added, string reason)
    {
        var stored = Content.Join(added.Headers, added.Payload, ref _scratch);
        var slot = Store(queue, stored, !added.Headers.IsEmpty, owner.HashOf(stored), added);
        return Refuse(queue, slot, reason);
    }

    /// <summary>Adds a copy of a new message to the inlet of each subscriber of a queue. The queue itself only counts it, as acked.</summary>
    /// <returns>An offset of the queue that no message has or will get. So removing the message at this offset removes nothing.</returns>
    public ulong FanOut(LiveQueue queue, in NewMessage added)
    {
        var stored = Content.Join(added.Headers, added.Payload, ref _scratch);
        var hash = owner.HashOf(stored);
        foreach (var subscription in queue.Subscribers)
        {
            var inlet = subscription.InletIn(owner.Queues)!;
            if (added.IsDelivery && inlet.WhyNever(stored.Length) is { } reason)
            {
                Refuse(inlet, Store(inlet, stored, !added.Headers.IsEmpty, hash, added), reason);
            }
            else
            {
                Enqueue(inlet, stored, !added.Headers.IsEmpty, hash, added);
            }
        }

        queue.Timeline.Add(owner.Clock, queue.NextOffset);
        queue.Acked++;
        _dirty.Add(queue);
        return queue.NextOffset++;
    }

    /// <summary>
    /// Adds the messages of a run (many enqueues in one operation) to a queue that <see cref="LiveQueue.IsPlain"/>, a page at a time. The
    /// state is the same as after an <see cref="Enqueue(LiveQueue, in NewMessage)"/> of each.
    /// </summary>
    /// <returns>The offset of the first.</returns>
    public ulong Enqueue(LiveQueue queue, in RunReader run)
    {
        Invariant.Check(queue.IsPlain && owner.HasRuns);
        var first = queue.NextOffset;
        var rest = run.Bytes;
        queue.Timeline.Add(owner.Clock, first);
        for (var done = 0; done < run.Count; )
        {
            var messages = queue.Index.Add(queue.NextOffset, run.Count - done, out var slot);
            foreach (ref var message in messages)
            {
                var stored = rest[..run.SizeOf(done)];
                message.Payload = _payloads.Add(queue.Number, queue.NextOffset++, stored, run.HasHeaders(done));
                message.PayloadHash = run.ChecksumOf(done);
                message.Priority = run.Priority;
                message.State = MessageState.Ready;
                message.SortKey = queue.NextOrder++;
                rest = rest[stored.Length..];
                done++;
            }

            _messages.SealPlain(slot, messages);
            queue.Line.Append(slot, messages);
        }

        queue.Ready += (uint)run.Count;
        queue.Bytes += (uint)run.Bytes.Length;
        _dirty.Add(queue);
        return first;
    }

    /// <summary>
    /// Returns the slot of the message that is leased next; 0 if there is none. If that message is packed in a block, it is unpacked first.
    /// </summary>
    /// <exception cref="IOException">It cannot be read from the disk.</exception>
    public int Offer(LiveQueue queue)
    {
        if (queue.Backlog is { } backlog && _messages.Count < Limits.SlotsMax && queue.Lanes?.Unpack() is > 0 and int lane)
        {
            var message = backlog.Take(lane);
            Enqueue(queue, message.Payload, hasHeaders: false, owner.HashOf(message.Payload), message);
        }

        return queue.First;
    }

    /// <summary>Leases the first ready message, which must exist. Returns its slot.</summary>
    public int LeaseNext(LiveQueue queue, ulong visibility, LeaseMark mark)
    {
        var slot = queue.First;
        Invariant.Check(slot != 0);
        _messages.Unseal(slot);
        if (queue.Lanes?.Lease() is { } lane)
        {
            _messages.SetGroup(slot, lane);
        }
        else
        {
            queue.Line.Remove(slot);
        }

        var (tries, isTimed) = (_messages.TriesOf(slot), _messages.DueOf(slot) > 0);
        mark = tries.Mark == LeaseMark.Suspect ? tries.Mark : mark;
        _messages.SetTries(
            slot,
            new(
                Math.Max(tries.Lease, queue.LeaseFloor) + 1,
                Math.Min(tries.Attempts + 1, DeliveryCount.AttemptsMax),
                mark,
                tries.HasExpired
            )
        );
        Become(queue, slot, MessageState.Leased, owner.Clock + visibility);
        if (isTimed)
        {
            _timers.Update(queue, slot);
        }
        else
        {
            _timers.Add(queue, slot);
        }

        return slot;
    }

    /// <summary>
    /// Marks a lease as its consumer's only one, because the consumer asked for a batch and got just this message. An expiry of such a
    /// lease counts as an attempt.
    /// </summary>
    public void MarkOnly(int slot)
    {
        if (_messages.TriesOf(slot) is { Mark: LeaseMark.Shared } tries)
        {
            _messages.Unseal(slot);
            _messages.SetTries(slot, tries with { Mark = LeaseMark.Only });
            _messages.Seal(slot);
        }
    }

    /// <summary>Marks the leases of suspects as one <see cref="Cohort"/>, so that their expiry halves it, and counts as no attempt.</summary>
    public void MarkCohort(ReadOnlySpan<int> slots)
    {
        foreach (var slot in slots)
        {
            var tries = _messages.TriesOf(slot);
            Invariant.Check(tries.Mark == LeaseMark.Suspect);
            _messages.Unseal(slot);
            _messages.SetTries(slot, tries with { Halvings = Cohort.HalvingsOf(slots.Length) });
            _messages.Seal(slot);
        }
    }

    public void Extend(LiveQueue queue, int slot, ulong visibility)
    {
        if (GroupRuns.IsLent(_messages, slot))
        {
            slot = queue.Groups.LeaderOf(_messages.GroupOf(slot));
        }

        Invariant.Check(_messages.Read(slot).State == MessageState.Leased);
        _messages.Unseal(slot);
        _messages[slot].Deadline = owner.Clock + visibility;
        _timers.Update(queue, slot);
        _messages.Seal(slot);
        _dirty.Add(queue);
    }

    /// <summary>Removes a leased message, whose work is done.</summary>
    public void Ack(LiveQueue queue, int slot)
    {
        AckEarlier(queue, slot);
        Invariant.Check(_messages.Read(slot).State == MessageState.Leased);
        _timers.Remove(queue, slot);
        queue.Acked++;
        Remove(queue, slot);
    }

    /// <summary>
    /// Ends a lease before its deadline. If the consumer gives the attempt back, the lease does not count towards the limit on attempts.
    /// </summary>
    public NackFate Nack(LiveQueue queue, int slot, ulong delay, bool givesBack, AttemptFailure failure)
    {
        AckEarlier(queue, slot);
        EndRun(queue, slot, RunEnd.Nacked);
        var tries = _messages.TriesOf(slot);
        Invariant.Check(_messages.Read(slot).State == MessageState.Leased && tries.Attempts > 0);
        _timers.Remove(queue, slot);
        _messages.Unseal(slot);
        queue.Nacked++;

        // A consumer that has survived a suspect clears it. But a nack that gives back at once can be for a message that was only prefetched.
        _messages.SetTries(slot, AfterNack(tries, wasHandled: !givesBack || delay > 0));
        var fate = EndLease(queue, slot, delay, givesBack, failure);
        var isWorthShowing = !failure.Error.IsEmpty || (delay > 0 && !givesBack);
        if (fate == NackFate.Retried && isWorthShowing && owner.Level >= Protocol.FeatureLevel.FailureRecords && queue.IsOfClients)
        {
            var offset = _messages.OffsetOf(slot);
            owner.Letters.RemoveRetry(queue, offset);
            if (owner.Letters.HasRoomForRetry && !failure.IsUnrecorded)
            {
                owner.Letters.SetRetry(queue, offset, owner.Letters.NewRecord(queue.Name, offset, tries.Attempts, failure, owner.Date));
            }
        }

        return fate;
    }

    /// <summary>Ends the lease of a message that was not handled. It counts as neither an attempt nor a nack.</summary>
    /// <param name="queue">Its queue.</param>
    /// <param name="slot">The message.</param>
    /// <param name="keepsPlace">Whether it becomes the next of its priority. The place of a suspect depends only on its halvings.</param>
    /// <param name="isUnseen">Whether the lease's number is taken back too, so that the lease counts as no delivery.</param>
    public void Return(LiveQueue queue, int slot, bool keepsPlace, bool isUnseen)
    {
        var end = isUnseen ? RunEnd.Unseen : RunEnd.Nacked;
        if (GroupRuns.IsLent(_messages, slot))
        {
            GroupRuns.TakeBack(_messages, queue.Groups, slot, end);
            return;
        }

        EndRun(queue, slot, end);
        var tries = _messages.TriesOf(slot);
        Invariant.Check(_messages.Read(slot).State == MessageState.Leased && tries.Attempts > 0 && queue.Lanes is null);
        _timers.Remove(queue, slot);
        _messages.Unseal(slot);
        if (tries.Mark != LeaseMark.Suspect)
        {
            tries = tries with { Mark = keepsPlace ? LeaseMark.Returned : LeaseMark.None };
        }

        if (isUnseen)
        {
            tries = tries with { Lease = tries.Lease - 1 };
        }

        _messages.SetTries(slot, tries);
        EndLease(queue, slot, delay: 0, givesBack: true, failure: default);
    }

    /// <summary>Makes a message that awaits its retry the next of its priority, or a dead letter with its last failure.</summary>
    public void EndRetryWait(LiveQueue queue, int slot, bool givesUp)
    {
        var isReady = _messages.Read(slot).State == MessageState.Ready;
        Invariant.Check(queue.Lanes is null && (isReady || _messages.Read(slot).State == MessageState.Delayed));
        if (_messages.DueOf(slot) > 0)
        {
            _timers.Remove(queue, slot);
        }

        if (isReady)
        {
            queue.Line.Remove(slot);
        }

        _messages.Unseal(slot);
        if (!givesUp)
        {
            if (_messages.TriesOf(slot) is { Mark: not LeaseMark.Suspect } tries)
            {
                _messages.SetTries(slot, tries with { Mark = LeaseMark.Returned });
            }

            Schedule(queue, slot, delay: 0);
            return;
        }

        _messages.SetTries(slot, AfterNack(_messages.TriesOf(slot), wasHandled: true));
        var last = owner.Letters.FindRetry(queue, _messages.OffsetOf(slot));
        Kill(queue, slot, new(last?.Error, last?.Stack?.Text));
    }

    /// <summary>Delays a ready message until a time. That is neither an attempt nor a delivery.</summary>
    public void SetAside(LiveQueue queue, int slot, ulong until)
    {
        Invariant.Check(queue.Lanes is null && _messages.Read(slot).State == MessageState.Ready && until > owner.Clock);
        _timers.Remove(queue, slot);
        queue.Line.Remove(slot);
        _messages.Unseal(slot);
        Schedule(queue, slot, until - owner.Clock);
    }

    /// <summary>Makes a dead message ready and resets its attempts. It does not expire any more.</summary>
    public void Revive(LiveQueue queue, int slot)
    {
        Invariant.Check(_messages.Read(slot).State == MessageState.Dead);
        ForgetUndeliverable(queue, slot);
        _messages.Unseal(slot);
        _messages.SetTries(slot, new(_messages.TriesOf(slot).Lease, Attempts: 0));
        if (owner.Letters.Find(queue, _messages.OffsetOf(slot))?.IsFrom(queue) == true)
        {
            owner.Letters.Remove(queue, _messages.OffsetOf(slot));
        }

        _messages.SetExpiry(slot, 0);
        ScheduleInOrder(queue, slot, delay: 0);
    }

    /// <summary>Removes a dead message.</summary>
    public void Drop(LiveQueue queue, int slot)
    {
        Invariant.Check(_messages.Read(slot).State == MessageState.Dead);
        queue.Dropped++;
        Remove(queue, slot);
    }

    /// <summary>Removes the oldest messages below an offset, whatever their state.</summary>
    /// <returns>The number of removed messages and blocks.</returns>
    public int Purge(LiveQueue queue, ulong below, int most)
    {
        var count = 0;
        for (; count < most && queue.Index.FindFrom(0) is not 0 and var slot && _messages.OffsetOf(slot) < below; count++)
        {
            Discard(queue, slot);
        }

        owner.Work += count;
        if (queue is not { Backlog: { } backlog, Live: 0 } || below < queue.Accepted)
        {
            return count;
        }

        if (backlog.Count > 0)
        {
            queue.Lanes?.DropPacked();
            (queue.NextOffset, queue.Dropped) = (queue.Accepted, queue.Dropped + backlog.Count);
        }

        backlog.Clear();
        _dirty.Add(queue);
        return count + backlog.Blocks.Purge(most - count);
    }

    /// <summary>Removes a message in any state, without an ack.</summary>
    public void Discard(LiveQueue queue, int slot)
    {
        var state = _messages.Read(slot).State;
        Invariant.Check(state != MessageState.None);
        queue.Opening = null;
        if (state == MessageState.Ready && queue is { IsServing: true, Lanes: null })
        {
            queue.Line.Remove(slot);
        }

        if (queue.IsServing && _messages.DueOf(slot) > 0)
        {
            _timers.Remove(queue, slot);
        }

        queue.Dropped++;
        Remove(queue, slot);
    }

    /// <summary>Whether a message can <see cref="Move"/> to a queue.</summary>
    public bool HasRoom(LiveQueue other, int slot) =>
        _messages.Count < QueueLimits.MessagesMax && other.HasRoom((uint)_messages.Read(slot).Payload.Length);

    /// <summary>Moves a message to the end of another queue, with its headers, priority and group.</summary>
    /// <returns>Its new offset.</returns>
    public ulong Move(LiveQueue queue, int slot, LiveQueue other)
    {
        var moved = new NewMessage
        {
            Payload = default,
            Priority = _messages.Read(slot).Priority,
            Group = _messages.GroupOf(slot),
        };
        var offset = Copy(queue, slot, other, moved);
        _payloads.CountCopy(_messages.Read(slot).Payload.Length);
        Discard(queue, slot);
        return offset;
    }

    /// <summary>Adds a message with the same payload and headers to another queue. Its other fields are those of <c>terms</c>.</summary>
    /// <returns>The offset of the copy.</returns>
    public ulong Copy(LiveQueue queue, int slot, LiveQueue other, in NewMessage terms)
    {
        var message = _messages.Read(slot);
        var health = _payloads.Inspect(message, queue.Number, _messages.OffsetOf(slot), out var stored);
        // The copy keeps the hash. A replica with a damaged payload would compute a different hash, and diverge.
        var reason = terms.IsDelivery ? other.WhyNever(stored.Length) : null;
        var copy = Store(other, stored, message.Payload.HasHeaders, message.PayloadHash, terms);
        if (health != PayloadHealth.Sound)
        {
            _payloads.MarkLost(_messages.Read(copy).Payload);
        }

        return reason is null ? Begin(other, copy, terms) : Refuse(other, copy, reason);
    }

    /// <summary>Whether a leased message is dead when its lease ends.</summary>
    public bool IsLastAttempt(LiveQueue queue, int slot) =>
        queue.Options.AttemptsMax > 0 && _messages.TriesOf(slot).Attempts >= queue.Options.AttemptsMax;

    /// <summary>Runs the timer of a message.</summary>
    public void Due(LiveQueue queue, int slot)
    {
        var state = _messages.Read(slot).State;
        if (state is MessageState.Ready or MessageState.Waiting || _messages.ExpiresInDelay(slot))
        {
            Discard(queue, slot);
            return;
        }

        _timers.Remove(queue, slot);
        _messages.Unseal(slot);
        if (state == MessageState.Delayed)
        {
            if (_messages.TriesOf(slot) == DeliveryCount.Dated)
            {
                _messages.SetTries(slot, default);
            }

            Schedule(queue, slot, delay: 0);
            return;
        }

        Invariant.Check(state == MessageState.Leased);
        queue.Expired++;
        EndRun(queue, slot, RunEnd.Expired);
        var tries = _messages.TriesOf(slot);
        _messages.SetTries(slot, AfterExpiry(tries));
        EndLease(queue, slot, delay: 0, givesBack: tries.IsShared, new("the lease expired"u8));
    }

    /// <summary>Acks the messages of a run that precede a lent one, which thus becomes leased.</summary>
    private void AckEarlier(LiveQueue queue, int slot)
    {
        while (GroupRuns.IsLent(_messages, slot))
        {
            Ack(queue, queue.Groups.LeaderOf(_messages.GroupOf(slot)));
        }
    }

    /// <summary>Takes back the messages that were lent with a leased one.</summary>
    private void EndRun(LiveQueue queue, int leader, RunEnd end)
    {
        if (queue.Lanes is null)
        {
            GroupRuns.TakeBack(_messages, queue.Groups, queue.Groups.FirstWaiting(_messages.GroupOf(leader)), end);
        }
    }

    private DeliveryCount AfterNack(DeliveryCount tries, bool wasHandled)
    {
        if (tries.Mark != LeaseMark.Suspect)
        {
            return tries with { Mark = LeaseMark.None };
        }

        var isCleared = wasHandled && owner.Level >= Protocol.FeatureLevel.SuspectCohorts;
        return isCleared ? new(tries.Lease, tries.Attempts, HasExpired: true) : tries;
    }

    private DeliveryCount AfterExpiry(DeliveryCount tries)
    {
        if (tries.Halvings > 0)
        {
            return tries with { Halvings = (byte)(tries.Halvings - 1) };
        }

        if (tries.Mark is LeaseMark.None or LeaseMark.Suspect)
        {
            return tries;
        }

        if (owner.Level >= Protocol.FeatureLevel.RepeatedCrashes && tries is { HasExpired: false, CanRecordExpiry: true })
        {
            return new(tries.Lease, tries.Attempts, HasExpired: true);
        }

        var needsHalving = tries.Mark == LeaseMark.Shared && owner.Level >= Protocol.FeatureLevel.SuspectCohorts;
        return new(tries.Lease, tries.Attempts, LeaseMark.Suspect, Halvings: needsHalving ? DeliveryCount.Unhalved : default);
    }

    private ulong Enqueue(LiveQueue queue, ReadOnlySpan<byte> stored, bool hasHeaders, uint hash, in NewMessage added) =>
        Begin(queue, Store(queue, stored, hasHeaders, hash, added), added);

    /// <summary>Gives a new message its offset, its slot and its content. <see cref="Begin"/> or <see cref="Refuse"/> must follow.</summary>
    private int Store(LiveQueue queue, ReadOnlySpan<byte> stored, bool hasHeaders, uint hash, in NewMessage added)
    {
        Invariant.Check(stored.Length <= QueueLimits.StoredBytesMax && (added.IsDelivery || (ulong)stored.Length <= queue.BytesMax));
        var offset = queue.NextOffset++;
        var slot = queue.Index.Add(offset);
        ref var message = ref _messages[slot];
        message.Payload = _payloads.Add(queue.Number, offset, stored, hasHeaders);
        message.PayloadHash = hash;
        message.Priority = added.Priority;
        queue.Bytes += (uint)stored.Length;
        queue.Timeline.Add(owner.Clock, offset);
        if (added.TimeToLive > 0 || added.Group > 0)
        {
            _messages.SetExpiry(slot, added.TimeToLive == 0 ? 0 : owner.Clock + added.TimeToLive);
            _messages.SetGroup(slot, added.Group);
        }

        return slot;
    }

    private ulong Begin(LiveQueue queue, int slot, in NewMessage added)
    {
        if (added is { IsDated: true, Delay: > 0 } && owner.Level >= Protocol.FeatureLevel.Dates)
        {
            _messages.SetTries(slot, DeliveryCount.Dated);
        }

        ScheduleInOrder(queue, slot, added.Delay);
        return queue.NextOffset - 1;
    }

    /// <summary>Makes a new message a dead letter.</summary>
    private ulong Refuse(LiveQueue queue, int slot, string reason)
    {
        var offset = queue.NextOffset - 1;
        Become(queue, slot, MessageState.Dead, sortKey: 0);
        queue.UndeliverableBytes += (uint)_messages.Read(slot).Payload.Length;
        owner.Letters.Unlogged = new(owner.Letters.Unlogged.Count + 1, queue.Name, offset);
        Bury(queue, slot, new(System.Text.Encoding.UTF8.GetBytes(reason)));
        return offset;
    }

    /// <summary>Called when a dead message leaves that state. The copy of a queue in a split takes the count from its source instead.</summary>
    private void ForgetUndeliverable(LiveQueue queue, int slot)
    {
        if (queue is { UndeliverableBytes: > 0, Phase: not QueuePhase.Arriving } && _messages.TriesOf(slot).Lease == 0)
        {
            queue.UndeliverableBytes -= Math.Min(queue.UndeliverableBytes, (uint)_messages.Read(slot).Payload.Length);
        }
    }

    private NackFate EndLease(LiveQueue queue, int slot, ulong delay, bool givesBack, AttemptFailure failure)
    {
        // A consumer can hold a thousand prefetched messages when an operator pauses the queue. Their failures must not cost attempts.
        var isFinal = failure.IsFinal && queue.Lanes is null;
        givesBack |= queue.IsPaused && !isFinal;
        if (givesBack)
        {
            var tries = _messages.TriesOf(slot);
            _messages.SetTries(slot, tries with { Attempts = tries.Attempts - 1 });
        }

        queue.Lanes?.EndLease(slot);

        // From cluster level 2 on, a lease that is given back never kills its message, even if an update of the queue has lowered the limit
        // on attempts below the message's count.
        if (isFinal || (!(givesBack && owner.IsBounded) && IsLastAttempt(queue, slot)))
        {
            Kill(queue, slot, failure);
            return NackFate.Dead;
        }

        Schedule(queue, slot, delay);
        return NackFate.Retried;
    }

    /// <summary>Makes a message dead. The caller must have taken its hash out of the digest, and the message out of its timer and list.</summary>
    private void Kill(LiveQueue queue, int slot, AttemptFailure failure)
    {
        Become(queue, slot, MessageState.Dead, sortKey: 0);
        Pass(queue, slot);
        owner.Letters.RemoveRetry(queue, _messages.OffsetOf(slot));
        if (!failure.IsLogged && queue.IsOfClients)
        {
            owner.Letters.Unlogged = new(owner.Letters.Unlogged.Count + 1, queue.Name, _messages.OffsetOf(slot));
        }

        Bury(queue, slot, failure);
    }

    /// <summary>
    /// Makes a message ready or delayed, or lets it wait if an earlier message of its group is still open. The caller must have taken the
    /// message's hash out of the digest. This method adds the new one.
    /// </summary>
    private void ScheduleInOrder(LiveQueue queue, int slot, ulong delay)
    {
        if (queue.Lanes is null && _messages.GroupOf(slot) is not 0 and var group && !queue.Groups.Enter(group, slot))
        {
            Stand(queue, slot, MessageState.Waiting);
        }
        else
        {
            Schedule(queue, slot, delay);
        }
    }

    /// <summary>
    /// Makes the next waiting message of a group ready, or leased if it is lent, because the group's current message was removed or has died.
    /// </summary>
    private void Pass(LiveQueue queue, int slot)
    {
        var next = queue.Lanes is null && _messages.GroupOf(slot) is not 0 and var group ? queue.Groups.Pass(group, slot) : 0;
        if (next == 0)
        {
            return;
        }

        _messages.Unseal(next);
        if (_messages.DueOf(next) > 0)
        {
            _timers.Remove(queue, next);
        }

        if (_messages.Read(slot).State != MessageState.Leased || !GroupRuns.IsLent(_messages, next))
        {
            Schedule(queue, next, delay: 0);
            return;
        }

        var tries = _messages.TriesOf(next);
        _messages.SetTries(next, tries with { Attempts = Math.Min(tries.Attempts + 1, DeliveryCount.AttemptsMax) });
        Become(queue, next, MessageState.Leased, _messages.Read(slot).Deadline);
        _timers.Add(queue, next);
    }

    /// <summary>
    /// Makes a message ready, at once or after a delay. The caller must have taken the message's hash out of the digest. This method adds
    /// the new one.
    /// </summary>
    private void Schedule(LiveQueue queue, int slot, ulong delay)
    {
        if (delay > 0)
        {
            Become(queue, slot, MessageState.Delayed, owner.Clock + delay);
            _timers.Add(queue, slot);
        }
        else
        {
            Stand(queue, slot, MessageState.Ready);
            queue.Append(slot);
        }
    }

    /// <summary>Makes a message ready or waiting with the queue's next order number, and starts its expiry timer if it has one.</summary>
    private void Stand(LiveQueue queue, int slot, MessageState state)
    {
        var order = queue.NextOrder;
        queue.NextOrder += queue.Lanes is null ? 1 : LaneSet.OrderStep;
        if (queue.Lanes is not null)
        {
            order += _messages.GroupOf(slot);
            _messages.SetGroup(slot, 0);
        }

        Become(queue, slot, state, order);
        if (_messages.DueOf(slot) > 0)
        {
            _timers.Add(queue, slot);
        }
    }

    /// <summary>
    /// Moves a dead message to its queue's dead-letter queue, if there is one with room. From cluster level 2 on, it also records why the
    /// message died.
    /// </summary>
    private void Bury(LiveQueue queue, int slot, AttemptFailure failure)
    {
        if (owner.Letters.IsFull || failure.IsUnrecorded)
        {
            return;
        }

        var offset = _messages.OffsetOf(slot);
        var record = owner.IsBounded
            ? owner.Letters.NewRecord(queue.Name, offset, _messages.TriesOf(slot).Attempts, failure, owner.Date) with
            {
                PayloadBytes = _messages.Read(slot).Payload.Length,
            }
            : null;
        if (
            queue.DeadLetters.Length > 0
            && owner.Queues.Find(queue.DeadLetters) is { TakesDeadLetters: true } other
            && other != queue
            && HasRoom(other, slot)
        )
        {
            (offset, queue) = (Move(queue, slot, other), other);
        }
        else if (owner.Letters.Find(queue, offset) is { } first)
        {
            // The message was a dead letter already. Keep its original source in the record, so that it can still be moved back there.
            record = record! with { Source = first.Source, Offset = first.Offset };
        }

        if (record is not null)
        {
            owner.Letters.Set(queue, offset, record);
        }
    }

    /// <summary>Changes the state of a message, and adds the message's new hash to the digest.</summary>
    private void Become(LiveQueue queue, int slot, MessageState state, ulong sortKey)
    {
        ref var message = ref _messages[slot];
        if (message.State != MessageState.None)
        {
            queue.CountOf(message.State)--;
        }

        if (message.State is MessageState.Leased or MessageState.Delayed && state is MessageState.Ready or MessageState.Dead)
        {
            _messages.Unpin(slot);
        }

        queue.CountOf(state)++;
        message.State = state;
        message.SortKey = sortKey;
        _messages.Seal(slot);
        _dirty.Add(queue);
    }

    private void Remove(LiveQueue queue, int slot)
    {
        var (state, payload) = (_messages.Read(slot).State, _messages.Read(slot).Payload);
        if (queue.IsServing && state == MessageState.Waiting)
        {
            queue.Groups.Remove(_messages.GroupOf(slot), slot);
        }
        else if (queue.IsServing && state != MessageState.Dead)
        {
            Pass(queue, slot);
        }

        if (state == MessageState.Dead)
        {
            ForgetUndeliverable(queue, slot);
        }

        queue.Lanes?.Remove(slot);
        queue.CountOf(state)--;
        queue.Bytes -= (uint)payload.Length;
        _payloads.Free(payload);
        var offset = _messages.OffsetOf(slot);
        owner.Letters.Remove(queue, offset);
        owner.Letters.RemoveRetry(queue, offset);
        queue.Index.Remove(slot);
        _dirty.Add(queue);
    }
}
