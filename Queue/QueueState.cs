using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wetware.Queue.Frontier;
using Wetware.Queue.Keys;
using Wetware.Queue.Machine;
using Wetware.Queue.Messages;
using Wetware.Queue.Storage;

namespace Wetware.Queue;

/// <summary>
/// The queues and their messages, and the transitions between the states of a message. It does not depend on commands, sessions or
/// encodings. The state depends only on the sequence of calls and their arguments.
/// </summary>
internal sealed partial class QueueState : IDisposable
{
    public readonly MessageStore Messages;
    public readonly ColdStore Cold;
    public readonly PayloadStore Payloads;
    public readonly QueueTable Queues = new();
    public readonly TimerSchedule Timers = new();
    public readonly KeySetReclaimer ForgottenKeys = new();
    private readonly List<LiveQueue> _dirty = [];
    private readonly List<LiveQueue> _withLanes = [];
    private readonly List<LaneSet> _lanes = [];
    private readonly BlockCodec _codec = new();
    private byte[] _scratch = [];
    private ulong _queueHash;
    private long _dedupeKeys;

    /// <param name="payloads">Where the payloads of messages are stored.</param>
    public QueueState(PayloadOptions payloads)
    {
        (Payloads, Cold) = (new PayloadStore(payloads), new ColdStore(payloads));
        Messages = new MessageStore(new PageCache(Cold, () => payloads.CacheBytes / Limits.IndexCachePart));

        // Keys can also take the memory that payloads leave.
        var leaves = new LeafCache(Cold, Math.Min(Limits.LeafBytes, payloads.ChunkBytes), () =>
            Math.Max(payloads.CacheBytes / Limits.IndexCachePart, payloads.CacheBytes - Payloads.BytesHeld)
        );
        Keys = new KeyTable(leaves, new LargeValues(Payloads), new ChangeLog(payloads));
    }

    /// <summary>About how many bytes of memory the messages and the dedupe keys take, without payloads.</summary>
    public long IndexBytes =>
        Messages.Bytes
        + ((long)Messages.Cache.Count * Limits.ColdPageBytes)
        + ((long)Timers.Count * sizeof(int))
        + (_dedupeKeys * Limits.DedupeKeyBytes);

    /// <summary>The sum of <see cref="LiveQueue.PackedBytes"/> after the last command.</summary>
    public long PackedBytes { get; private set; }

    /// <summary>The keys with values.</summary>
    public KeyTable Keys { get; }

    /// <summary>The queues that the last command changed.</summary>
    public List<QueueId> Changed { get; } = [];

    /// <summary>When the next message or key changes with time, in Unix milliseconds; 0 if there is none.</summary>
    public ulong NextDue
    {
        get
        {
            var due = Times.Earliest(Timers.NextDue, Keys.NextDue);
            foreach (var lanes in _lanes)
            {
                due = Times.Earliest(due, lanes.NextDue);
            }

            return due;
        }
    }

    /// <summary>The replicated clock in Unix milliseconds: the latest time of any command.</summary>
    public ulong Clock { get; private set; }

    /// <summary>The cluster level, which decides what commands do. Invariant: it never falls.</summary>
    public int Level { get; set; } = ClusterLevel.First;

    /// <summary>Whether commands do their work in bounded steps, so that some can be overdue.</summary>
    public bool IsBounded => Level >= ClusterLevel.Second;

    /// <summary>The digest of all queues, messages and keys.</summary>
    public ulong Digest
    {
        get
        {
            Invariant.Check(_dirty.Count == 0);
            // The numbers of deleted queues are state too: they decide the number of the next queue.
            var queues = _queueHash + (ulong)(Queues.LastNumber - Queues.All.Count);
            var level = (ulong)(Level - ClusterLevel.First);
            return StateHash.Mix(Clock, Messages.HashSum) + queues + StateHash.Mix(Keys.Revision, Keys.HashSum) + (level << 48);
        }
    }

    /// <summary>Releases the files, as soon as no frozen copy needs them.</summary>
    public void Dispose()
    {
        Payloads.Dispose();
        Cold.Dispose();
    }

    /// <summary>Moves some of the indexes out of memory, and frees some of their files. It changes no replicated state.</summary>
    /// <returns>Whether another call can free more.</returns>
    public bool CompactIndexes()
    {
        var hasMore = Messages.Compact();
        hasMore |= ForgottenKeys.Run();
        Keys.Leaves.Shrink();
        return Cold.Compact() || hasMore;
    }

    /// <summary>Sets the clock, which never goes back. <see cref="TimerProcessor"/> does what follows from it.</summary>
    public void SetClock(ulong milliseconds)
    {
        Invariant.Check(milliseconds >= Clock && milliseconds <= QueueLimits.TimeMillisecondsMax);
        Clock = milliseconds;
    }

    /// <summary>Gives the lanes the clock, and changes about so many of them. Each queue has an equal part.</summary>
    public void AdvanceLanes(int most)
    {
        foreach (var lanes in _lanes)
        {
            lanes.Advance(Clock, IsBounded ? Math.Max(1, most / _lanes.Count) : int.MaxValue);
        }
    }

    /// <summary>A message as it is stored. Valid until the next payload is read or added.</summary>
    /// <exception cref="IOException">It cannot be read from the disk.</exception>
    public ReadOnlySpan<byte> ReadPayload(int slot) => Payloads.Read(Messages.Read(slot), Messages.QueueOf(slot), Messages.OffsetOf(slot));

    /// <summary>The headers and the payload of a message. Valid until the next payload is read or added.</summary>
    /// <exception cref="IOException">They cannot be read from the disk.</exception>
    public Content ReadContent(int slot)
    {
        var hasHeaders = Messages.Read(slot).Payload.HasHeaders;
        return Content.Split(ReadPayload(slot), hasHeaders);
    }

    /// <summary>Updates the digest and <see cref="Changed"/>. Must be called at the end of each command.</summary>
    public void Seal()
    {
        Changed.Clear();
        foreach (var queue in _withLanes)
        {
            queue.Lanes!.EndRound(
                queue.Live + (queue.Backlog?.Count ?? 0),
                IsBounded ? Limits.StepItemsMax / Limits.TreeItemCost : int.MaxValue
            );
            if (queue.Lanes.IsDirty)
            {
                Touch(queue);
            }
        }

        foreach (var queue in _dirty)
        {
            var keys = queue.IsRemoved ? 0 : queue.Keys?.Count ?? 0;
            (_dedupeKeys, queue.KeysSealed) = (_dedupeKeys + keys - queue.KeysSealed, keys);
            (PackedBytes, queue.PackedBytesSealed) = (PackedBytes + queue.PackedBytes - queue.PackedBytesSealed, queue.PackedBytes);
            _queueHash += queue.Seal();
            Changed.Add(new QueueId((uint)queue.Number));
        }

        _dirty.Clear();
        Keys.EndChange();
    }

    public LiveQueue AddQueue(int number, ReadOnlySpan<byte> name, in QueueOptions options, uint account)
    {
        Invariant.Check(Queues.Find(name) is null);
        var queue = new LiveQueue(number, name.ToArray(), options, account, Messages, Cold)
        {
            Backlog = options.IsPacked
                ? new Backlog(new BlockStore(number, Messages, Payloads, options.IsCompressed ? _codec : null))
                : null,
        };
        if (options.Lanes is { } lanes)
        {
            (queue.Lanes, queue.NextOrder) = (new LaneSet(lanes, Messages, _lanes), LaneSet.OrderStep);
            queue.Lanes.Advance(Clock, most: 1);
            _lanes.Add(queue.Lanes);
            _withLanes.Add(queue);
        }

        Queues.Add(queue);
        Touch(queue);
        return queue;
    }

    /// <summary>Removes a queue that has no messages.</summary>
    public void RemoveQueue(LiveQueue queue)
    {
        Invariant.Check(queue.Live == 0 && queue.Backlog is null or { Count: 0, Blocks.Count: 0 });
        Invariant.Check(queue.Lanes is null || (_lanes.Remove(queue.Lanes) && _withLanes.Remove(queue)));
        queue.IsRemoved = true;
        queue.Keys?.Free(ForgottenKeys);
        Touch(queue);
        Queues.Remove(queue);
    }

    /// <summary>Adds a message at the queue's next offset.</summary>
    public ulong Enqueue(LiveQueue queue, in NewMessage added)
    {
        if (queue.Backlog is { } backlog)
        {
            backlog.Add(queue.Lanes is null ? 0 : (int)added.Group, added.Priority, added.Payload);
            queue.Lanes?.Pack((int)added.Group, 1);
            Touch(queue);
            return queue.Accepted - 1;
        }

        var stored = Content.Join(added.Headers, added.Payload, ref _scratch);
        return Enqueue(queue, stored, !added.Headers.IsEmpty, added);
    }

    /// <summary>The slot of the message that is leased next, which leaves the backlog for this; 0 if there is none.</summary>
    /// <exception cref="IOException">It cannot be read from the disk.</exception>
    public int Offer(LiveQueue queue)
    {
        if (queue.Backlog is { } backlog && Messages.Count < Limits.SlotsMax && queue.Lanes?.Unpack() is > 0 and int lane)
        {
            var message = backlog.Take(lane);
            Enqueue(queue, message.Payload, hasHeaders: false, message);
        }

        return queue.First;
    }

    /// <summary>Leases the first ready message, which must exist. Returns its slot.</summary>
    public int LeaseNext(LiveQueue queue, ulong visibility)
    {
        var slot = queue.First;
        Invariant.Check(slot != 0);
        Messages.Unseal(slot);
        if (queue.Lanes?.Lease() is { } lane)
        {
            Messages.SetGroup(slot, lane);
        }
        else
        {
            queue.Line.Remove(slot);
        }

        var (tries, isTimed) = (Messages.TriesOf(slot), Messages.DueOf(slot) > 0);
        Messages.SetTries(slot, new(tries.Lease + 1, tries.Attempts + 1));
        Become(queue, slot, MessageState.Leased, Clock + visibility);
        if (isTimed)
        {
            Timers.Update(queue, slot);
        }
        else
        {
            Timers.Add(queue, slot);
        }

        return slot;
    }

    public void Extend(LiveQueue queue, int slot, ulong visibility)
    {
        Invariant.Check(Messages.Read(slot).State == MessageState.Leased);
        Messages.Unseal(slot);
        Messages[slot].Turn = Clock + visibility;
        Timers.Update(queue, slot);
        Messages.Seal(slot);
        Touch(queue);
    }

    /// <summary>Removes a leased message, whose work is done.</summary>
    public void Ack(LiveQueue queue, int slot)
    {
        Invariant.Check(Messages.Read(slot).State == MessageState.Leased);
        Timers.Remove(queue, slot);
        queue.Acked++;
        Remove(queue, slot);
    }

    /// <summary>Ends a lease before its deadline. If it gives back its attempt, the lease does not count towards the limit.</summary>
    public void Nack(LiveQueue queue, int slot, ulong delay, bool givesBack)
    {
        var tries = Messages.TriesOf(slot);
        Invariant.Check(Messages.Read(slot).State == MessageState.Leased && tries.Attempts > 0);
        Timers.Remove(queue, slot);
        Messages.Unseal(slot);
        queue.Nacked++;
        if (givesBack)
        {
            Messages.SetTries(slot, tries with { Attempts = tries.Attempts - 1 });
        }

        EndLease(queue, slot, delay);
    }

    /// <summary>Makes a dead message ready and resets its attempts. It does not expire any more.</summary>
    public void Revive(LiveQueue queue, int slot)
    {
        Invariant.Check(Messages.Read(slot).State == MessageState.Dead);
        Messages.Unseal(slot);
        Messages.SetTries(slot, Messages.TriesOf(slot) with { Attempts = 0 });
        Messages.SetExpiry(slot, 0);
        Admit(queue, slot, delay: 0);
    }

    /// <summary>Removes a dead message.</summary>
    public void Drop(LiveQueue queue, int slot)
    {
        Invariant.Check(Messages.Read(slot).State == MessageState.Dead);
        queue.Dropped++;
        Remove(queue, slot);
    }

    /// <summary>Removes the oldest messages below an offset, whatever their state.</summary>
    /// <returns>The number of removed messages and blocks.</returns>
    public int Purge(LiveQueue queue, ulong below, int most)
    {
        var count = 0;
        for (; count < most && queue.Index.FindFrom(0) is not 0 and var slot && Messages.OffsetOf(slot) < below; count++)
        {
            Discard(queue, slot);
        }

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
        Touch(queue);
        return count + backlog.Blocks.Purge(most - count);
    }

    /// <summary>Stores a copy of a message's payload, and frees its old place.</summary>
    public void MovePayload(int slot, ReadOnlySpan<byte> payload)
    {
        ref var message = ref Messages[slot];
        var old = message.Payload;
        message.Payload = Payloads.Add(Messages.QueueOf(slot), Messages.OffsetOf(slot), payload, old.HasHeaders);
        Payloads.Free(old);
    }

    public void Touch(LiveQueue queue)
    {
        if (!queue.Dirty)
        {
            queue.Dirty = true;
            _dirty.Add(queue);
        }
    }

    private ulong Enqueue(LiveQueue queue, ReadOnlySpan<byte> stored, bool hasHeaders, in NewMessage added)
    {
        Invariant.Check(stored.Length <= QueueLimits.StoredBytesMax && (ulong)stored.Length <= queue.BytesMax);
        var offset = queue.NextOffset++;
        var slot = queue.Index.Add(offset);
        ref var message = ref Messages[slot];
        message.Payload = Payloads.Add(queue.Number, offset, stored, hasHeaders);
        message.PayloadHash = (uint)StateHash.Of(stored);
        message.Priority = added.Priority;
        queue.Bytes += (uint)stored.Length;
        queue.Timeline.Add(Clock, offset);
        if (added.TimeToLive > 0 || added.Group > 0)
        {
            Messages.SetExpiry(slot, added.TimeToLive == 0 ? 0 : Clock + added.TimeToLive);
            Messages.SetGroup(slot, added.Group);
        }

        Admit(queue, slot, added.Delay);
        return offset;
    }
}
