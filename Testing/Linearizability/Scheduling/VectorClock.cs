namespace Wetware.Linearizability.Scheduling;

/// <summary>For each thread, its latest access that happens before this moment. Immutable; the default knows of no access.</summary>
internal readonly struct VectorClock
{
    private readonly int[]? _times;

    private VectorClock(int[] times) => _times = times;

    public int this[int slot] => slot < _times?.Length ? _times[slot] : 0;

    private int Length => _times?.Length ?? 0;

    public VectorClock With(int slot, int time)
    {
        var times = new int[Math.Max(Length, slot + 1)];
        _times?.CopyTo(times, 0);
        times[slot] = time;
        return new(times);
    }

    public VectorClock Join(VectorClock other)
    {
        if (Covers(other))
        {
            return this;
        }

        if (other.Covers(this))
        {
            return other;
        }

        var times = new int[Math.Max(Length, other.Length)];
        for (var slot = 0; slot < times.Length; slot++)
        {
            times[slot] = Math.Max(this[slot], other[slot]);
        }

        return new(times);
    }

    private bool Covers(VectorClock other)
    {
        for (var slot = 0; slot < other.Length; slot++)
        {
            if (this[slot] < other[slot])
            {
                return false;
            }
        }

        return true;
    }
}
