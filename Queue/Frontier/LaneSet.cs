using Wetware.Core;
using Wetware.Protocol.Queues;
using Wetware.Queue.Messages;

namespace Wetware.Queue.Frontier;

/// <summary>
/// The lanes of a queue: sub-queues with their own limit on leases and their own delay between leases, such as one for each host of a
/// crawl. The next lease goes to the lane with the fewest leases, and among those to the one whose last lease is oldest. A lane is
/// identified by the message group of its messages. Lanes of different queues with the same group rest (pause) together, and take turns if
/// both have a delay. Invariant: the position of a lane in this order follows from the records, the messages, the clock and
/// <see cref="Progress"/>, so a restored replica leases in the same order.
/// </summary>
/// <param name="options">The options of the lanes.</param>
/// <param name="messages">All messages.</param>
/// <param name="sets">The lane sets of all queues, including this one.</param>
internal sealed class LaneSet(LaneOptions options, MessageStore messages, List<LaneSet> sets)
{
    /// <summary>
    /// The step between the order numbers that sort ready messages. The order number of a ready message, modulo this step, is the number of
    /// its lane. That takes no extra memory. Leased and delayed messages store the lane's number as their group.
    /// </summary>
    public const ulong OrderStep = 1 << 20;

    /// <summary>
    /// The extra pause of a lane while the same group's lane in another queue waits for its turn. It gives a consumer the time to lease
    /// from that other lane first.
    /// </summary>
    private const ulong YieldMilliseconds = 50;

    /// <summary>
    /// The longest delay that a lane imposes on the same group's lanes in other queues. Without this limit, the owner of one queue could
    /// stall the other queues.
    /// </summary>
    private const uint SharedDelayMillisecondsMax = 30_000;

    private readonly Dictionary<ulong, Lane> _byGroup = [];
    private readonly SortedSet<Lane> _due =
    [
        with(
            Comparer<Lane>.Create(
                static (a, b) => (a.Leased, a.Record.LeaseSequence, a.Number).CompareTo((b.Leased, b.Record.LeaseSequence, b.Number))
            )
        ),
    ];

    private readonly SortedSet<Lane> _resting =
    [
        with(Comparer<Lane>.Create(static (a, b) => (a.Record.RestsUntil, a.Number).CompareTo((b.Record.RestsUntil, b.Number)))),
    ];

    private ulong _clock;
    private ulong _leaseSequence;

    /// <summary>The lanes in the order of their numbers.</summary>
    public List<Lane> All { get; } = [];

    /// <summary>The sums of the lanes' counters.</summary>
    public ulong[] Counts { get; } = new ulong[QueueLimits.LaneCounters];

    /// <summary>The contribution of these lanes to the queue's digest (the hash of its replicated state).</summary>
    public ulong Hash { get; private set; } = StateHash.Mix(options.DelayMilliseconds, options.AcceptedMax);

    /// <summary>Whether a lane has changed since the queue's digest was last updated.</summary>
    public bool IsDirty { get; set; }

    /// <summary>
    /// Whether this queue's consumers have paused. Lanes of other queues then do not wait for this queue's lanes to take their turn.
    /// </summary>
    public bool IsPaused { get; set; }

    /// <summary>
    /// Where these lanes continue the work that did not fit into one command. Set it from a snapshot before the lanes get their messages.
    /// </summary>
    public LaneProgress Progress { get; set; }

    /// <summary>The number of lanes from which a message can be leased now.</summary>
    public int DueCount => IsReleasing ? 0 : _due.Count;

    /// <summary>Whether the lane that is served next has no leased message.</summary>
    public bool HasIdle => Next?.Leased == 0;

    /// <summary>The slot (the number in the message store) of the message that is leased next; 0 if there is none.</summary>
    public int First => Next?.Line.First ?? 0;

    /// <summary>
    /// When the next lane with a message ends its rest; 0 if there is none. While held messages are being released, it is the current time.
    /// </summary>
    public ulong NextDue => IsReleasing ? _clock : _resting.Min?.Record.RestsUntil ?? 0;

    /// <summary>
    /// Whether held messages, which were waiting for the crawl's next round, are being released into that round. Nothing is leased
    /// meanwhile, because a consumer could add a message for the round after it, which would be released too.
    /// </summary>
    private bool IsReleasing => Progress.Releasing > 0;

    private Lane? Next => IsReleasing ? null : _due.Min;

    /// <summary>
    /// Advances the clock. It wakes at most <c>most</c> lanes whose rest is over, and releases the held messages of at most as many.
    /// </summary>
    public void Advance(ulong clock, int most)
    {
        Invariant.Check(clock >= _clock && most > 0);
        _clock = clock;
        Release(most);
        while (_resting.Min is { } lane && lane.Record.RestsUntil <= clock)
        {
            if (most-- == 0)
            {
                return;
            }

            Progress = Progress with { WokenAt = lane.Record.RestsUntil, Woken = lane.Number };
            Settle(Lift(lane));
        }

        if (Progress.WokenAt > 0)
        {
            (Progress, IsDirty) = (Progress with { WokenAt = 0, Woken = 0 }, true);
        }
    }

    /// <summary>Whether the lane of a message group can accept another dedupe key, or can be created if it does not exist.</summary>
    public bool Accepts(ulong group) =>
        _byGroup.TryGetValue(group, out var lane)
            ? options.AcceptedMax == 0 || lane.Record.Accepted < options.AcceptedMax
            : All.Count < QueueLimits.LanesMax;

    /// <summary>
    /// Counts a new message in the lane of its group, and creates that lane if necessary. Once the queue has the maximum number of lanes, a
    /// message without a dedupe key whose group has no lane goes to one shared overflow lane.
    /// </summary>
    /// <returns>The number of its lane.</returns>
    public ulong Enter(ulong group, bool hasKey, ReadOnlySpan<byte> key, bool isHeld)
    {
        Invariant.Check(!hasKey || Accepts(group));
        group = All.Count < QueueLimits.LanesMax || _byGroup.ContainsKey(group) ? group : 0;
        var lane = _byGroup.GetValueOrDefault(group) ?? Begin(group);
        lane.Open++;
        lane.Record.Counts[LaneRecord.Held] += isHeld ? 1u : 0;
        Counts[LaneRecord.Held] += isHeld ? 1u : 0;
        if (hasKey && lane.Record.Accepted++ == 0)
        {
            lane.Record.Label = key[..Math.Min(key.Length, QueueLimits.LaneLabelBytesMax)].ToArray();
        }

        Seal(lane);
        return (ulong)lane.Number;
    }

    /// <summary>
    /// Begins the crawl's next round if all remaining messages are held back for that round. Called at the end of each command.
    /// </summary>
    /// <param name="open">The number of messages of the queue.</param>
    /// <param name="most">The maximum number of lanes whose messages are released now. <see cref="Advance"/> releases the rest.</param>
    public void EndRound(ulong open, int most)
    {
        if (!IsReleasing && Counts[LaneRecord.Held] > 0 && Counts[LaneRecord.Held] >= open)
        {
            Progress = Progress with { Releasing = 1 };
            Release(most);
        }
    }

    /// <summary>Appends a message that has become ready.</summary>
    public void Append(int slot)
    {
        var lane = LaneOf(slot);
        lane.Line.Append(slot);
        if (lane.Place is null)
        {
            Settle(lane);
        }
    }

    /// <summary>Counts messages that were added to a lane's backlog, where they are packed in blocks.</summary>
    public void Pack(int number, uint count)
    {
        var lane = All[number - 1];
        lane.Packed += count;
        Invariant.Check(lane.Packed <= lane.Open);
        if (lane.Place is null)
        {
            Settle(lane);
        }
    }

    /// <summary>
    /// If the next message is in the backlog, returns the number of its lane, and the caller must unpack and append the message. Otherwise
    /// returns 0.
    /// </summary>
    public int Unpack()
    {
        if (Next is not { Line.First: 0 } lane)
        {
            return 0;
        }

        Invariant.Check(lane.Packed > 0);
        lane.Packed--;
        return lane.Number;
    }

    /// <summary>
    /// Resets the lanes' counts of packed messages (the backlog). All remaining messages of the queue must be packed ones.
    /// </summary>
    public void DropPacked()
    {
        _due.Clear();
        _resting.Clear();
        foreach (var lane in All)
        {
            Invariant.Check(lane.Open == lane.Packed);
            (lane.Open, lane.Packed, lane.Place) = (0, 0, null);
        }
    }

    /// <summary>Takes <see cref="First"/> out of its lane for a lease.</summary>
    /// <returns>The number of the lane.</returns>
    public ulong Lease()
    {
        var lane = Lift(_due.Min!);
        Invariant.Check(lane.Record.RestsUntil <= _clock && HasRoom(lane));
        lane.Line.Remove(lane.Line.First);
        lane.Leased++;
        lane.Record.LeaseSequence = ++_leaseSequence;
        Spread(lane, rest: 0, hasEnded: false);
        return (ulong)lane.Number;
    }

    /// <summary>Ends the lease of a message, for whatever reason. The delay of its lane begins.</summary>
    public void EndLease(int slot)
    {
        var lane = Lift(LaneOf(slot));
        Invariant.Check(lane.Leased > 0);
        lane.Leased--;
        Rest(lane, lane.Record.Delay);
        Spread(lane, rest: 0, hasEnded: lane.Record.Delay > 0);
    }

    /// <summary>Forgets a message that leaves the queue.</summary>
    public void Remove(int slot)
    {
        var (lane, state) = (LaneOf(slot), messages.Read(slot).State);
        if (state == MessageState.Leased)
        {
            EndLease(slot);
        }
        else if (state == MessageState.Ready)
        {
            lane.Line.Remove(slot);
            if (!lane.HasMessage)
            {
                Settle(Lift(lane));
            }
        }

        Invariant.Check(lane.Open > lane.Leased);
        lane.Open--;
    }

    public void Pace(Protocol.Queues.Generated.Pace.Reader pace)
    {
        if (IsPaused ? pace.Resumes : pace.Pauses)
        {
            (IsPaused, IsDirty) = (!IsPaused, true);
        }

        if (!_byGroup.TryGetValue(pace.Lane, out var lane))
        {
            return;
        }

        Rest(Lift(lane), pace.Rest);
        ref var record = ref lane.Record;
        if (pace.LeasesMax > 0)
        {
            record.LeasesMax = Math.Min(pace.LeasesMax, record.LeasesMax + (record.RestsUntil > _clock ? 0u : 1u));
            record.Delay = pace.Delay;
        }

        var counts = pace.Counts;
        for (var i = 0; i < Math.Min(counts.Count, LaneRecord.Held); i++)
        {
            record.Counts[i] += counts[i];
            Counts[i] += counts[i];
        }

        Spread(lane, pace.Rest, hasEnded: false);
    }

    /// <summary>Adds a lane without messages. Returns false if its message group has a lane already.</summary>
    public bool TryAdd(in LaneRecord record)
    {
        var lane = new Lane(All.Count + 1, messages) { Record = record };
        Invariant.Check((ulong)lane.Number < OrderStep);
        if (!_byGroup.TryAdd(record.Group, lane))
        {
            return false;
        }

        All.Add(lane);
        _leaseSequence = Math.Max(_leaseSequence, record.LeaseSequence);
        for (var i = 0; i < Counts.Length; i++)
        {
            Counts[i] += record.Counts[i];
        }

        Seal(lane);
        return true;
    }

    /// <summary>Counts a message from a snapshot. Returns false if it fits no lane.</summary>
    public bool TryRestore(int slot)
    {
        var state = messages.Read(slot).State;
        if (state == MessageState.Waiting || NumberOf(slot) - 1 >= (ulong)All.Count)
        {
            return false;
        }

        var lane = LaneOf(slot);
        lane.Open++;
        if (state == MessageState.Leased)
        {
            Lift(lane).Leased++;
            Spread(lane, rest: 0, hasEnded: false);
        }

        return true;
    }

    /// <summary>Removes a lane from its sorted set, so that its sort keys can change. <see cref="Settle"/> puts it back.</summary>
    private static Lane Lift(Lane lane)
    {
        Invariant.Check(lane.Place?.Remove(lane) ?? true);
        lane.Place = null;
        return lane;
    }

    private void Release(int most)
    {
        for (; most > 0 && IsReleasing; most--)
        {
            var lane = All[Progress.Releasing - 1];
            (Progress, IsDirty) = (Progress with { Releasing = lane.Number == All.Count ? 0 : lane.Number + 1 }, true);
            if (lane.Record.Counts[LaneRecord.Held] > 0)
            {
                Counts[LaneRecord.Held] -= lane.Record.Counts[LaneRecord.Held];
                lane.Record.Counts[LaneRecord.Held] = 0;
                Settle(Lift(lane));
            }
        }
    }

    private bool IsResting(Lane lane) =>
        Progress.WokenAt == 0
            ? lane.Record.RestsUntil > _clock
            : (lane.Record.RestsUntil, lane.Number).CompareTo((Progress.WokenAt, Progress.Woken)) > 0;

    private Lane Begin(ulong group)
    {
        var record = new LaneRecord
        {
            Group = group,
            Label = [],
            LeasesMax = 1,
            Delay = options.DelayMilliseconds,
        };
        foreach (var set in sets)
        {
            if (set._byGroup.TryGetValue(group, out var other))
            {
                // Until it gets its own rate limit, a new lane uses the delay and the rest of its group's lanes in other queues.
                var isShared = other.Record.Delay <= SharedDelayMillisecondsMax;
                record.Delay = Math.Max(record.Delay, isShared ? other.Record.Delay : 0);
                record.RestsUntil = Math.Max(record.RestsUntil, isShared ? other.Record.RestsUntil : 0);
            }
        }

        Invariant.Check(TryAdd(record));
        return All[^1];
    }

    private ulong NumberOf(int slot) =>
        messages.Read(slot).State == MessageState.Ready ? messages.Read(slot).Order % OrderStep : messages.GroupOf(slot);

    private Lane LaneOf(int slot) => All[(int)NumberOf(slot) - 1];

    // The clock is rounded down to milliseconds, so one is added to make the rest last at least the requested time.
    private void Rest(Lane lane, ulong milliseconds) =>
        lane.Record.RestsUntil = Math.Max(lane.Record.RestsUntil, milliseconds == 0 ? 0 : _clock + milliseconds + 1);

    /// <summary>Puts a lane back into its sorted set, and passes its rest on to the lanes of the same group in other queues.</summary>
    /// <remarks>
    /// Queues 1 and 2 each have a lane for one host, with a delay of 1,000 ms. A lease of queue 1 ends at time 0. The lane of queue 2 has a
    /// message, so it becomes due after 1,000 ms, and that of queue 1 only after 1,050. With equal times, the faster consumer could take
    /// every turn. After an explicit rest, the lane that asked for it is due first.
    /// </remarks>
    private void Spread(Lane lane, uint rest, bool hasEnded)
    {
        var own = sets.IndexOf(this);
        Invariant.Check(own >= 0);

        // The time until all waiting lanes that were visited so far have had their turn, in milliseconds.
        var left = 0UL;
        for (var i = 1; i < sets.Count; i++)
        {
            var set = sets[(own + i) % sets.Count];
            if (!set._byGroup.TryGetValue(lane.Record.Group, out var other))
            {
                continue;
            }

            Rest(Lift(other), rest + (rest > 0 && other.Record.Delay > 0 ? YieldMilliseconds : 0));
            if (hasEnded && other.Record.Delay > 0)
            {
                // A lane with a very long delay would starve if each lease of this lane restarted that delay. It rests for the shorter of
                // the two.
                var isShared = other.Record.Delay <= SharedDelayMillisecondsMax;
                var delay = isShared ? other.Record.Delay : Math.Min(other.Record.Delay, lane.Record.Delay);
                var waits = other.HasMessage && !set.IsPaused && (isShared || other.Record.RestsUntil <= _clock + delay + 1);
                Rest(other, Math.Max(delay, left));
                left = waits ? Math.Max(delay, left) + YieldMilliseconds : left;
            }

            set.Settle(other);
        }

        Rest(lane, left == 0 ? 0 : Math.Max(left, lane.Record.Delay + YieldMilliseconds));
        Settle(lane);
    }

    private void Settle(Lane lane)
    {
        Invariant.Check(lane.Place is null && lane.Leased <= lane.Open);
        if (lane.HasMessage && HasRoom(lane))
        {
            lane.Place = IsResting(lane) ? _resting : _due;
            Invariant.Check(lane.Place.Add(lane));
        }

        Seal(lane);
    }

    private bool HasRoom(Lane lane)
    {
        if (lane.Record.Delay == 0)
        {
            return lane.Leased < lane.Record.LeasesMax;
        }

        foreach (var set in sets)
        {
            if (set._byGroup.GetValueOrDefault(lane.Record.Group) is { Leased: > 0, Record.Delay: > 0 })
            {
                return false;
            }
        }

        return true;
    }

    private void Seal(Lane lane)
    {
        var hash = lane.Record.Hash(lane.Number);
        (Hash, lane.Hash, IsDirty) = (Hash + hash - lane.Hash, hash, true);
    }
}
