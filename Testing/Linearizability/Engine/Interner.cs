using System.Runtime.InteropServices;

namespace Wetware.Linearizability.Engine;

/// <summary>Assigns each distinct value an id, counting from zero. A value may be null.</summary>
internal sealed class Interner<T>(IEqualityComparer<T>? comparer)
{
    private readonly List<T> _values = [];
    private readonly Dictionary<ValueTuple<T>, int> _ids =
    [
        with(
            comparer is null
                ? null
                : EqualityComparer<ValueTuple<T>>.Create(
                    (left, right) => comparer.Equals(left.Item1, right.Item1),
                    value => value.Item1 is null ? 0 : comparer.GetHashCode(value.Item1)
                )
        ),
    ];

    public int Count => _values.Count;

    public T this[int id] => _values[id];

    public int Id(T value)
    {
        ref var id = ref CollectionsMarshal.GetValueRefOrAddDefault(_ids, new(value), out var exists);
        if (!exists)
        {
            id = _values.Count;
            _values.Add(value);
        }

        return id;
    }

    /// <summary>Gives a value a number of its own, without comparing it.</summary>
    public int AddUnshared(T value)
    {
        _values.Add(value);
        return _values.Count - 1;
    }

    public void Clear()
    {
        // Also shrink the dictionary: clearing takes time in proportion to its capacity, which may be left from a much larger search.
        var used = _values.Count;
        _ids.Clear();
        _ids.TrimExcess(Math.Max(64, 4 * used));
        _values.Clear();
    }
}
