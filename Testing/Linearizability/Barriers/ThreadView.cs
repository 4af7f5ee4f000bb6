using System.Runtime.InteropServices;
using Wetware.Linearizability.Scheduling;

namespace Wetware.Linearizability.Barriers;

/// <summary>Which writes one thread is sure to see, and what it is about to access.</summary>
/// <param name="slot">Its index in vector clocks.</param>
internal sealed class ThreadView(int slot)
{
    /// <summary>How many objects are remembered into which the thread has taken a reference, as to a field of a struct.</summary>
    private const int HoldersMax = 8;

    private readonly object?[] _holders = new object?[HoldersMax];

    /// <summary>For each object that the current call has used, the time at which it first had a reference to it.</summary>
    private readonly Dictionary<object, int> _reached = [with(ReferenceEqualityComparer.Instance)];
    private readonly Dictionary<Location, int> _reads = [];
    private VectorClock _clock;
    private int _latestHolder;

    /// <summary>The target of the thread's next step, and the size of its value. See <see cref="BarrierDetector.OfReference"/>.</summary>
    public (Location Location, int Bytes)? Next { get; set; }

    public int LastWrite { get; set; }

    public int CallBegan { get; private set; }

    /// <summary>Whether it has written nothing since a full barrier.</summary>
    public bool IsFenced { get; set; }

    /// <summary>The numbers that the current call has read as zero.</summary>
    public HashSet<Location> Zeros { get; } = [];

    /// <summary>The unordered reads of the current call. A lock or a barrier may follow, after which the call checks what it has read.</summary>
    public List<(Write Write, SiteId Read)> Speculations { get; } = [];

    /// <summary>The latest plain read of a number that another thread has released. It orders nothing, although the writer meant it to.</summary>
    public (Write Write, SiteId Read)? Unacquired { get; set; }

    /// <summary>The time at which the thread last called a library or passed a barrier.</summary>
    public int ReadsBegan { get; private set; }

    public void BeginCall(int time)
    {
        _reached.Clear();
        Zeros.Clear();
        CallBegan = time;
        IsFenced = false;
        Unacquired = null;
        EndReads(time);
    }

    /// <summary>Returns how often the location was read since <see cref="ReadsBegan"/>.</summary>
    public int CountRead(Location location) => ++CollectionsMarshal.GetValueRefOrAddDefault(_reads, location, out _);

    public void EndReads(int time)
    {
        _reads.Clear();
        ReadsBegan = time;
    }

    public void Reach(object holder, int time) => _reached.TryAdd(holder, time);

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

    /// <summary>Whether barriers order the write before the thread's next step.</summary>
    public bool Follows(Write write) => write.Writer == this || write.Time <= _clock[write.Writer.Slot];

    /// <summary>Whether the write came before the thread had a reference to its object.</summary>
    public bool HasReachedAfter(Write write, Location location) => write.Time <= _reached.GetValueOrDefault(location.Holder, int.MaxValue);

    public void Acquire(VectorClock released) => _clock = _clock.Join(released);

    public void Release(ref VectorClock released)
    {
        if (LastWrite > _clock[slot])
        {
            _clock = _clock.With(slot, LastWrite);
        }

        released = released.Join(_clock);
    }

    private int Slot => slot;
}
