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
/// The replicated state without the command sessions: the clock, the queues, their messages and the keys, with the stores that hold them.
/// <see cref="MessageLifecycle"/> changes the messages. The state depends only on the sequence of calls and their arguments.
/// </summary>
internal sealed class QueueState : IDisposable
{
    public readonly MessageStore Messages;
    public readonly ColdStore Cold;
    public readonly PayloadStore Payloads;
    public readonly KeyParts KeyParts;
    public readonly QueueTable Queues = new();
    public readonly TimerSchedule Timers = new();
    public readonly KeySetReclaimer ForgottenKeys = new();
    public readonly DirtyQueues Dirty = new();
    public readonly DeadLetterLedger Letters;
    public readonly MessageLifecycle Lifecycle;
    private readonly List<LiveQueue> _withLanes = [];
    private readonly List<LaneSet> _lanes = [];
    private readonly BlockCodec _codec = new();

    /// <param name="payloads">Where the payloads of messages are stored.</param>
    public QueueState(PayloadOptions payloads)
    {
        (Payloads, Cold) = (new PayloadStore(payloads), new ColdStore(payloads));
        Letters = new(new RecordPager(Cold, () => payloads.CacheBytes / Limits.IndexCachePart));
        Messages = new MessageStore(
            new MessagePager(Cold, () => payloads.CacheBytes / Limits.IndexCachePart, () => payloads.LoadBytes),
            new IndexParts(payloads.IndexPartOffsetsLog)
        );

        // The cache of key leaves can also use the part of the payload budget that payloads leave unused.
        var leaves = new LeafCache(Cold, Math.Min(Limits.LeafBytes, payloads.ChunkBytes), () =>
            Math.Max(payloads.CacheBytes / Limits.IndexCachePart, payloads.CacheBytes - Payloads.BytesHeld)
        );
        Keys = new KeyTable(leaves, new LargeValues(Payloads), new ChangeLog(payloads));
        KeyParts = new KeyParts(payloads);
        Lifecycle = new MessageLifecycle(this);
    }

    /// <summary>About how many bytes of memory the messages and the dedupe keys take, without payloads.</summary>
    public long IndexBytes =>
        Messages.Bytes
        + Letters.BytesNeeded
        + ((long)Messages.Cache.Count * Limits.ColdPageBytes)
        + ((long)Timers.Count * sizeof(int))
        + (Dirty.DedupeKeys * Limits.DedupeKeyBytes);

    /// <summary>The key-value store. Dedupe keys are not in it.</summary>
    public KeyTable Keys { get; }

    /// <summary>
    /// When the next timer of a message, expiry of a key or pause of a lane is due, in Unix milliseconds; 0 if there is none.
    /// </summary>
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

    /// <summary>
    /// How the replicated clock relates to the date. Only <see cref="ClockChanges"/> and the loading of a snapshot set it.
    /// </summary>
    public ClockState Dates { get; set; }

    /// <summary>The date at the last command, by the members' system clocks, in Unix milliseconds.</summary>
    public ulong Date => Clock - Dates.Offset;

    /// <summary>The cluster level, which decides what commands do. Invariant: it never falls.</summary>
    public int Level { get; private set; } = ClusterLevel.First;

    /// <summary>Whether commands do their work in bounded steps, so that some can be overdue.</summary>
    public bool IsBounded => Level >= FeatureLevel.BoundedCommands;

    /// <summary>
    /// Whether the cluster level allows runs (many enqueues in one operation) and ranges of acks. From that level on, new messages are
    /// hashed with CRC-32C.
    /// </summary>
    public bool HasRuns => Level >= FeatureLevel.Runs;

    /// <summary>
    /// The total number of work items (timers, expiries and purged messages) that this replica has processed. Not replicated.
    /// </summary>
    public long Work { get; set; }

    /// <summary>The digest (the hash that replicas compare) of all queues, messages and keys.</summary>
    public ulong Digest
    {
        get
        {
            Invariant.Check(Dirty.IsEmpty);
            // The numbers of deleted queues are state too: they decide the number of the next queue.
            var queues = Dirty.HashSum + Letters.HashSum + (ulong)(Queues.LastNumber - Queues.All.Count);
            var level = (ulong)(Level - ClusterLevel.First);
            return StateHash.Mix(Clock, Messages.HashSum)
                + queues
                + StateHash.Mix(Keys.Revision, Keys.HashSum)
                + (level << 48)
                + Dates.Hash;
        }
    }

    /// <summary>Releases the files, as soon as no snapshot in progress needs them.</summary>
    public void Dispose()
    {
        Payloads.Dispose();
        Cold.Dispose();
        Messages.Parts.Dispose();
        KeyParts.Dispose();
    }

    /// <summary>Raises the level, unless it is that high already. One raise visits the timers of the queues with delayed messages.</summary>
    public void RaiseLevel(int level)
    {
        if (Level < FeatureLevel.QueueUses && level >= FeatureLevel.QueueUses)
        {
            foreach (
                var queue in Queues.All.Where(static queue => queue is { IsOfClients: true, HasSubscribers: false, Uses.Consumers: [] })
            )
            {
                if (queue.Acked + queue.Leased + queue.Nacked + queue.Expired > 0)
                {
                    queue.Uses = queue.Uses.WithConsumer(new(ApplicationTag.Earlier, []));
                    Dirty.Add(queue);
                }
            }
        }

        Level = Math.Max(Level, level);
        if (Level >= FeatureLevel.DelayedExpiry && !Messages.ExpiresDelayed)
        {
            Messages.ExpiresDelayed = true;
            foreach (var queue in Queues.All.Where(static queue => queue.Delayed > 0))
            {
                Timers.UpdateAll(queue);
            }
        }
    }

    /// <summary>Moves some of the indexes out of memory, and frees some of their files. It changes no replicated state.</summary>
    /// <returns>Whether another call can free more.</returns>
    public bool CompactIndexes()
    {
        var hasMore = Messages.Compact();
        hasMore |= ForgottenKeys.Run();
        hasMore |= Keys.Leaves.Compact();
        return Cold.Compact() || hasMore;
    }

    /// <summary>Sets the clock, which never goes back. It runs no timers; <see cref="TimerProcessor"/> does that.</summary>
    public void SetClock(ulong milliseconds)
    {
        Invariant.Check(milliseconds >= Clock && milliseconds <= QueueLimits.TimeMillisecondsMax);
        foreach (var queue in Queues.RateLimited)
        {
            // The queue counts as changed when its wait ends, so that its consumers are woken.
            if (queue.NextStart > Clock && queue.NextStart <= milliseconds)
            {
                Dirty.Add(queue);
            }
        }

        Clock = milliseconds;
    }

    /// <summary>
    /// Advances the lanes (rate-limited sub-queues) of all queues to the clock. From cluster level 2 on, at most about <c>most</c> lanes
    /// are woken, divided equally among the queues.
    /// </summary>
    public void AdvanceLanes(int most)
    {
        foreach (var lanes in _lanes)
        {
            lanes.Advance(Clock, IsBounded ? Math.Max(1, most / _lanes.Count) : int.MaxValue);
        }
    }

    /// <summary>The hash of a new message's stored bytes, which are its headers and its payload.</summary>
    public uint HashOf(ReadOnlySpan<byte> stored) => HasRuns ? Crc32C.Of(stored) : (uint)StateHash.Of(stored);

    /// <summary>
    /// The stored bytes of a message: its headers, if any, and its payload. Valid until the next payload is read or added.
    /// </summary>
    /// <exception cref="IOException">It cannot be read from the disk.</exception>
    public ReadOnlySpan<byte> ReadPayload(int slot) => Payloads.Read(Messages.Read(slot), Messages.QueueOf(slot), Messages.OffsetOf(slot));

    /// <summary>The headers and the payload of a message. Valid until the next payload is read or added.</summary>
    /// <exception cref="IOException">They cannot be read from the disk.</exception>
    public Content ReadContent(int slot)
    {
        var hasHeaders = Messages.Read(slot).Payload.HasHeaders;
        return Content.Split(ReadPayload(slot), hasHeaders);
    }

    /// <summary>Updates the digest and <see cref="DirtyQueues.Sealed"/>. Must be called at the end of each command.</summary>
    public void Seal()
    {
        foreach (var queue in _withLanes)
        {
            queue.Lanes!.EndRound(
                queue.Live + (queue.Backlog?.Count ?? 0),
                IsBounded ? Limits.StepItemsMax / Limits.TreeItemCost : int.MaxValue
            );
            if (queue.Lanes.IsDirty)
            {
                Dirty.Add(queue);
            }
        }

        Dirty.Seal();
        Keys.EndChange();
        Lifecycle.DropLargeScratch();
    }

    /// <summary>
    /// Checks that the queues account for all messages and timers. Called before a snapshot is written and after one is read.
    /// </summary>
    public void CheckTotals()
    {
        var slots = 0L;
        var timers = 0;
        for (var i = 0; i < Queues.All.Count; i++)
        {
            var queue = Queues.All[i];
            slots += (long)queue.Live + (queue.Backlog?.Blocks.Count ?? 0);
            timers += queue.IsServing ? queue.Timers.Count : 0;
        }

        Invariant.Check(slots == Messages.Count && timers == Timers.Count);
    }

    public LiveQueue AddQueue(int number, ReadOnlySpan<byte> name, in QueueOptions options, uint account)
    {
        Invariant.Check(Queues.Find(name) is null);
        var queue = new LiveQueue(number, name.ToArray(), options, account, Messages, Cold, Letters.Pager)
        {
            Backlog = options.IsPacked
                ? new Backlog(new ReplicatedBlockStore(number, Messages, Payloads, options.IsCompressed ? _codec : null))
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
        Dirty.Add(queue);
        return queue;
    }

    /// <summary>
    /// Changes the options of a queue that has no lanes and is not packed. The new options also apply to its existing messages.
    /// </summary>
    public void SetOptions(LiveQueue queue, in QueueOptions options)
    {
        Invariant.Check(options is { Lanes: null, IsPacked: false } && (options.Dedupe || !queue.Options.Dedupe));
        if (options.Dedupe)
        {
            queue.Keys ??= new(options.DedupeMilliseconds, Cold);
        }

        (queue.Options, queue.DeadLetters) = (options, System.Text.Encoding.UTF8.GetBytes(options.DeadLetters));
        queue.Keys?.Milliseconds = options.DedupeMilliseconds;
        if (options.RateMax == 0)
        {
            queue.Rate = null;
        }
        else
        {
            queue.Rate ??= new(options.RateMax, options.RatePeriodMilliseconds);
            queue.Rate.Change(options);
        }

        Queues.Reclassify();
        Dirty.Add(queue);
    }

    /// <summary>Removes a queue that has no messages.</summary>
    public void RemoveQueue(LiveQueue queue)
    {
        Invariant.Check(queue.Live == 0 && queue.Backlog is null or { Count: 0, Blocks.Count: 0 });
        Invariant.Check(queue.Lanes is null || (_lanes.Remove(queue.Lanes) && _withLanes.Remove(queue)));
        queue.IsRemoved = true;
        queue.Keys?.Free(ForgottenKeys);
        Dirty.Add(queue);
        Queues.Remove(queue);
    }

    /// <summary>Moves a message's payload: stores <c>payload</c>, which is a copy of it, at a new place, and frees the old place.</summary>
    public void MovePayload(int slot, ReadOnlySpan<byte> payload)
    {
        ref var message = ref Messages[slot];
        var old = message.Payload;
        message.Payload = Payloads.Add(Messages.QueueOf(slot), Messages.OffsetOf(slot), payload, old.HasHeaders);
        Payloads.Free(old);
    }

    /// <summary>
    /// Whether at least <c>ahead</c> tickets (waiters) of a lock precede the ticket with this fencing token, so that its waiter need not be
    /// woken. Null if that is unknown, in which case the waiter's watch must receive all changes.
    /// </summary>
    /// <remarks>
    /// Below cluster level 5, the result is always null. The watch could move to an older node that sends individual changes, and the
    /// waiter would then lack the changes that were skipped here.
    /// </remarks>
    public bool? IsQueued(ReadOnlySpan<byte> prefix, ulong token, int ahead) =>
        ahead is > 0 and <= QueueLimits.TicketsAheadMax && Level >= Protocol.FeatureLevel.TicketWatches && prefix.StartsWith("locks/"u8)
            ? Keys.Tickets.TokenAt(prefix, ahead) < token
            : null;
}
