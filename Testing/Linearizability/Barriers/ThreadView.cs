using Wetware.Linearizability.Scheduling;

namespace Wetware.Linearizability.Barriers;

/// <summary>Which writes one thread is sure to see, and what it is about to access.</summary>
/// <param name="slot">Its index in vector clocks.</param>
internal sealed class ThreadView(int slot)
{
    /// <summary>How many objects are remembered into which the thread has taken a reference, as to a field of a struct.</summary>
    private const int HoldersMax = 8;

    private readonly object?[] _holders = new object?[HoldersMax];

    /// <summary>For each object in use, the time up to which the reference to it has published its writes.</summary>
    private readonly Dictionary<object, int> _published = [with(ReferenceEqualityComparer.Instance)];
    private VectorClock _clock;
    private int _latestHolder;

    /// <summary>The time of the latest store whose reference the thread may have read.</summary>
    private int _referenceTime;

    /// <summary>The target of the thread's next step.</summary>
    public (Location Location, Layout Layout)? Next { get; set; }

    /// <summary>The collection that the thread's next step calls.</summary>
    public (object Target, string Member)? Collection { get; set; }

    /// <summary>The latest read that has seen another thread's write.</summary>
    public (Write Write, SiteId Read)? Flag { get; set; }

    public int LastWrite { get; set; }

    /// <summary>The thread sees all writes up to this time.</summary>
    public int Horizon { get; set; }

    private int Slot => slot;

    public void Reach(object holder) => _published.TryAdd(holder, _referenceTime);

    /// <summary>The thread gets a reference from code that is not watched.</summary>
    public void Receive(int time) => _referenceTime = time;

    /// <summary>The thread reads a reference in the holder, which was stored at that time. It may lead to any other object.</summary>
    public void ReadReference(object holder, int time)
    {
        var own = _published.GetValueOrDefault(holder, int.MaxValue);
        _published.Clear();
        _published[holder] = own;
        _referenceTime = Math.Max(_referenceTime, time);
    }

    public void Hold(object holder)
    {
        if (_holders[_latestHolder] != holder)
        {
            _latestHolder = (_latestHolder + 1) % HoldersMax;
            _holders[_latestHolder] = holder;
        }
    }

    /// <summary>Null if the address is on a stack, or in an object that is not remembered.</summary>
    public Location? Find(ref byte address)
    {
        foreach (var holder in _holders)
        {
            if (holder is not null && Location.Of(holder, ref address) is var location && location.IsInside())
            {
                return location;
            }
        }

        return null;
    }

    /// <summary>Whether barriers, or the reference to its object, order the write before the thread's next step.</summary>
    public bool Sees(in Write write, Location location) =>
        write.Writer == this
        || write.Time <= Horizon
        || write.Time <= _clock[write.Writer.Slot]
        || (!location.IsStatic && write.Time <= _published.GetValueOrDefault(location.Holder, int.MaxValue));

    public void Acquire(VectorClock released) => _clock = _clock.Join(released);

    public void Release(ref VectorClock released)
    {
        if (LastWrite > _clock[slot])
        {
            _clock = _clock.With(slot, LastWrite);
        }

        released = released.Join(_clock);
    }
}
