using Wetware.Core;
using Wetware.Protocol.Queues;
using Wetware.Queue.Snapshots;

namespace Wetware.Queue;

/// <summary>
/// The recent starts of a queue with a rate limit, which decide how many messages it can lease. A sliding window keeps each period within
/// the limit, and a leaky bucket spreads the starts over the period. Only a start or a change of the limit changes it, and time does not.
/// </summary>
/// <remarks>
/// The limit is 100 a second. The window alone would start 100 at once, every second. A bucket alone must choose. Without slack, it loses
/// the latency of each lease: one start every 10 ms becomes one every 15. With slack, an idle time is followed by 110 starts in a second.
/// So the bucket has a slack of 100 ms, and the window stops the 101st start.
/// <para>
/// The limit is 1,000 a second. A consumer prefetches 50 messages at 0 ms, and starts them at 200 ms, behind a slow handler. If they counted
/// only until 1,000 ms, there could be 1,050 starts from 200 to 1,200 ms. So they count for longer, by the time that they may wait.
/// </para>
/// </remarks>
internal sealed class RateLimiter(uint most, uint period)
{
    /// <summary>Starts within the same such part of a period count as long as the last of them. That costs at most 0.4 % of the rate.</summary>
    private const int SlicesPerPeriod = 256;

    /// <summary>A prefetched message can wait for one part in this many of the period.</summary>
    private const int WaitParts = 4;

    /// <summary>A period and a wait touch three further slices, and a change of the period leaves one.</summary>
    private const int SlicesMax = SlicesPerPeriod + (SlicesPerPeriod / WaitParts) + 4;

    /// <summary>In a snapshot, this bit of a slice's count says that its messages may wait.</summary>
    private const ulong MayWaitBit = 1UL << 63;

    /// <summary>Starts can be ahead of an even pace by one part in this many of the period.</summary>
    private const int SlackParts = 10;

    private const int SliceBytes = 2 * sizeof(ulong);

    /// <summary>Invariant: the times ascend, and no count is 0.</summary>
    private readonly List<Slice> _slices = [];

    private uint _most = most;
    private uint _period = period;

    /// <summary>Invariant: the sum of the slices' counts.</summary>
    private ulong _count;

    /// <summary>Invariant: the sum of the slices' hashes.</summary>
    private ulong _hashSum;

    /// <summary>The bucket's level at the last start. A start adds the period, and each millisecond drains the limit.</summary>
    private ulong _level;

    /// <summary>The earliest time of the next start, in Unix milliseconds. It can be in the past.</summary>
    public ulong OpensAt { get; private set; }

    public ulong Hash => StateHash.Mix(_hashSum, _level);

    /// <summary>For how many milliseconds after its lease a prefetched message can start.</summary>
    public ushort StartWithin => (ushort)Math.Min(_period / WaitParts, ushort.MaxValue);

    private ulong Slack => (ulong)_most * _period / SlackParts;

    private ulong LastStart => _slices.Count == 0 ? 0 : _slices[^1].Last;

    /// <summary>The number of messages that can start at a time.</summary>
    public ulong Allowance(ulong clock)
    {
        if (clock < OpensAt)
        {
            return 0;
        }

        var counted = CountAt(clock);
        var level = LevelAt(clock);
        Invariant.Check(counted < _most && level <= Slack);
        return Math.Min(_most - counted, 1 + ((Slack - level) / _period));
    }

    /// <summary>The number of starts that leave half of the window and half of the bucket empty.</summary>
    public ulong SpareAllowance(ulong clock)
    {
        var counted = CountAt(clock);
        var level = LevelAt(clock);
        var isLow = _most < Limits.DistantRateMin || 1_000UL * _most < (ulong)Limits.DistantRateMin * _period;
        if (isLow || StartWithin == 0 || counted >= _most / 2 || level >= Slack / 2)
        {
            return 0;
        }

        return Math.Min((_most / 2) - counted, ((Slack / 2) - level) / _period);
    }

    /// <summary>Records starts, which must be within the <see cref="Allowance"/>. If they <c>mayWait</c>, they can be late by <see cref="StartWithin"/>.</summary>
    public void Start(ulong clock, uint count, bool mayWait)
    {
        Invariant.Check(count > 0 && count <= Allowance(clock));
        _level = LevelAt(clock) + ((ulong)count * _period);
        while (_slices.Count > 0 && EndOf(_slices[0]) <= clock)
        {
            RemoveAt(0);
        }

        var length = ((ulong)_period + SlicesPerPeriod - 1) / SlicesPerPeriod;
        var slice = new Slice(clock, count, mayWait);
        if (_slices.Count > 0 && LastStart / length == clock / length)
        {
            var last = RemoveAt(_slices.Count - 1);
            slice = new(clock, count + last.Count, mayWait || last.MayWait);
        }

        Add(slice);
        Invariant.Check(_slices.Count <= SlicesMax);
        FindOpening();
    }

    /// <summary>Changes the limit. The recorded starts count against the new one. With another period, all count as long as the last.</summary>
    public void Change(in QueueOptions options)
    {
        if (options.RateMax == _most && options.RatePeriodMilliseconds == _period)
        {
            return;
        }

        if (options.RatePeriodMilliseconds != _period && _slices.Count > 1)
        {
            var all = new Slice(LastStart, _count, _slices.Exists(static slice => slice.MayWait));
            _slices.Clear();
            (_count, _hashSum) = (0, 0);
            Add(all);
        }

        (_most, _period, _level) = (options.RateMax, options.RatePeriodMilliseconds, 0);
        FindOpening();
    }

    /// <summary>Returns a copy, which another thread can save.</summary>
    public RateLimiter Copy()
    {
        var copy = new RateLimiter(_most, _period) { _level = _level };
        _slices.ForEach(copy.Add);
        copy.FindOpening();
        return copy;
    }

    public void Save(ref SnapshotWriter writer)
    {
        writer.UInt64(_level);
        writer.UInt32((uint)_slices.Count);
        foreach (var slice in _slices)
        {
            writer.UInt64(slice.Last);
            writer.UInt64(slice.Count | (slice.MayWait ? MayWaitBit : 0));
        }
    }

    public static RateLimiter Load(SnapshotReader reader, in QueueOptions options)
    {
        var loaded = new RateLimiter(options.RateMax, options.RatePeriodMilliseconds) { _level = reader.UInt64() };
        for (var left = reader.Count(SlicesMax, SliceBytes); left > 0; left--)
        {
            var last = reader.UInt64();
            var count = reader.UInt64();
            var slice = new Slice(last, count & ~MayWaitBit, count >= MayWaitBit);
            SnapshotReader.Require(
                slice is { Last: <= QueueLimits.TimeMillisecondsMax, Count: > 0 and <= uint.MaxValue } && slice.Last >= loaded.LastStart,
                "the snapshot's starts are out of order"
            );
            loaded.Add(slice);
        }

        SnapshotReader.Require(loaded._level <= loaded.Slack + loaded._period, "the snapshot's starts exceed their limit");
        loaded.FindOpening();
        return loaded;
    }

    /// <summary>The first time at which a slice does not count. The clock drops fractions, so a whole period takes one more millisecond.</summary>
    private ulong EndOf(Slice slice) => slice.Last + _period + 1 + (slice.MayWait ? StartWithin : 0u);

    /// <summary>The number of starts that count at a time.</summary>
    private ulong CountAt(ulong clock)
    {
        var counted = _count;
        for (var i = 0; i < _slices.Count && _slices[i].Last + _period < clock; i++)
        {
            if (EndOf(_slices[i]) <= clock)
            {
                counted -= _slices[i].Count;
            }
        }

        return counted;
    }

    /// <summary>The index of the first slice of one kind from an index on; the number of slices if there is none.</summary>
    private int Find(int index, bool mayWait)
    {
        while (index < _slices.Count && _slices[index].MayWait != mayWait)
        {
            index++;
        }

        return index;
    }

    private ulong LevelAt(ulong clock) => _level - (ulong)UInt128.Min(_level, (UInt128)(clock - LastStart) * _most);

    private void FindOpening()
    {
        OpensAt = LastStart;
        if (_level > Slack)
        {
            OpensAt += (_level - Slack + _most - 1) / _most;
        }

        // The slices of each kind end in their order, so this merges two sorted sequences.
        var prompt = 0;
        var waiting = 0;
        for (var counted = _count; counted >= _most; )
        {
            prompt = Find(prompt, mayWait: false);
            waiting = Find(waiting, mayWait: true);
            var isPromptFirst = waiting == _slices.Count || (prompt < _slices.Count && EndOf(_slices[prompt]) <= EndOf(_slices[waiting]));
            var first = _slices[isPromptFirst ? prompt++ : waiting++];
            counted -= first.Count;
            OpensAt = Math.Max(OpensAt, EndOf(first));
        }
    }

    private void Add(Slice slice)
    {
        _slices.Add(slice);
        _count += slice.Count;
        _hashSum += slice.Hash;
    }

    private Slice RemoveAt(int index)
    {
        var slice = _slices[index];
        _slices.RemoveAt(index);
        _count -= slice.Count;
        _hashSum -= slice.Hash;
        return slice;
    }

    /// <summary>The starts within one part of a period: the time of the last, their number, and whether some were prefetched.</summary>
    private readonly record struct Slice(ulong Last, ulong Count, bool MayWait)
    {
        public ulong Hash => StateHash.Mix(StateHash.Mix(Last, MayWait ? 2UL : 1), Count);
    }
}
