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
/// </remarks>
internal sealed class RateLimiter(uint most, uint period)
{
    /// <summary>Starts within the same such part of a period count as long as the last of them. That costs at most 0.4 % of the rate.</summary>
    private const int SlicesPerPeriod = 256;

    /// <summary>A period touches two further slices, and a change of the period leaves one.</summary>
    private const int SlicesMax = SlicesPerPeriod + 3;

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

    private ulong Slack => (ulong)_most * _period / SlackParts;

    private ulong LastStart => _slices.Count == 0 ? 0 : _slices[^1].Last;

    /// <summary>The number of messages that can start at a time.</summary>
    public ulong Allowance(ulong clock)
    {
        if (clock < OpensAt)
        {
            return 0;
        }

        var counted = _count;
        for (var i = 0; i < _slices.Count && EndOf(_slices[i]) <= clock; i++)
        {
            counted -= _slices[i].Count;
        }

        var level = LevelAt(clock);
        Invariant.Check(counted < _most && level <= Slack);
        return Math.Min(_most - counted, 1 + ((Slack - level) / _period));
    }

    /// <summary>Records starts, which must be within the <see cref="Allowance"/>.</summary>
    public void Start(ulong clock, uint count)
    {
        Invariant.Check(count > 0 && count <= Allowance(clock));
        _level = LevelAt(clock) + ((ulong)count * _period);
        while (_slices.Count > 0 && EndOf(_slices[0]) <= clock)
        {
            RemoveAt(0);
        }

        var length = ((ulong)_period + SlicesPerPeriod - 1) / SlicesPerPeriod;
        var slice = new Slice(clock, count);
        if (_slices.Count > 0 && LastStart / length == clock / length)
        {
            slice = slice with { Count = count + RemoveAt(_slices.Count - 1).Count };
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
            var all = new Slice(LastStart, _count);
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
            writer.UInt64(slice.Count);
        }
    }

    public static RateLimiter Load(SnapshotReader reader, in QueueOptions options)
    {
        var loaded = new RateLimiter(options.RateMax, options.RatePeriodMilliseconds) { _level = reader.UInt64() };
        for (var left = reader.Count(SlicesMax, SliceBytes); left > 0; left--)
        {
            var slice = new Slice(reader.UInt64(), reader.UInt64());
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
    private ulong EndOf(Slice slice) => slice.Last + _period + 1;

    private ulong LevelAt(ulong clock) => _level - (ulong)UInt128.Min(_level, (UInt128)(clock - LastStart) * _most);

    private void FindOpening()
    {
        OpensAt = LastStart;
        if (_level > Slack)
        {
            OpensAt += (_level - Slack + _most - 1) / _most;
        }

        var counted = _count;
        for (var i = 0; counted >= _most; i++)
        {
            counted -= _slices[i].Count;
            OpensAt = Math.Max(OpensAt, EndOf(_slices[i]));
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

    /// <summary>The starts within one part of a period: the time of the last, and their number.</summary>
    private readonly record struct Slice(ulong Last, ulong Count)
    {
        public ulong Hash => StateHash.Mix(StateHash.Mix(Last, 1), Count);
    }
}
