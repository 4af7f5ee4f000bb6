using System.Runtime.CompilerServices;

namespace Wetware.Core.Threading;

/// <summary>
/// A bounded pool of objects of one type. Safe for concurrent use. Each thread keeps a few objects of its own, which need no lock, and
/// exchanges half of them at a time with the shared pool. The garbage collector frees objects beyond the limit. Invariant: there is one
/// pool per type, because the per-thread objects are in a static field of the generic type.
/// </summary>
internal sealed class ObjectPool<T>(int countMax)
    where T : class
{
    private const int OwnMax = 32;

    /// <summary>While the heap is near its limit, the shared pool does not grow beyond this number of objects.</summary>
    private const int TightCountMax = 512;

    [ThreadStatic]
    private static Own? t_own;

    private readonly Lock _gate = new();
    private readonly int _countMax = countMax;
    private Slot[] _shared = new Slot[Math.Min(OwnMax, countMax)];
    private int _count;

    /// <summary>An object that was returned, or null.</summary>
    public T? TryRent()
    {
        var own = t_own ??= new Own();
        if (own.Count == 0)
        {
            Refill(own);
        }

        return own.TryTake();
    }

    /// <summary>Returns an object to the pool. There must be no other reference to it.</summary>
    public void Return(T item)
    {
        var own = t_own ??= new Own();
        if (own.Count == OwnMax)
        {
            Spill(own);
        }

        own.Add(item);
    }

    private void Refill(Own own)
    {
        if (Volatile.Read(ref _count) == 0)
        {
            return;
        }

        lock (_gate)
        {
            while (_count > 0 && own.Count < OwnMax / 2)
            {
                own.Add(_shared[--_count].Item!);
                _shared[_count] = default;
            }
        }
    }

    private void Spill(Own own)
    {
        lock (_gate)
        {
            if (
                _shared.Length < _countMax
                && _shared.Length - _count < OwnMax
                && (_shared.Length < TightCountMax || !HeapRoom.Process.IsTight)
            )
            {
                Array.Resize(ref _shared, Math.Min(_countMax, _shared.Length * 2));
            }

            while (own.Count > OwnMax / 2)
            {
                var item = own.TryTake();
                if (_count < _shared.Length)
                {
                    _shared[_count++] = new(item);
                }
            }
        }
    }

    /// <summary>
    /// Wraps a pooled object in a struct. Without the wrapper, each store into the array would check the object's type (array covariance),
    /// which costs a memory read.
    /// </summary>
    private readonly record struct Slot(T? Item);

    [InlineArray(OwnMax)]
    private struct Slots
    {
        private T? _first;
    }

    /// <summary>The objects of one thread.</summary>
    private sealed class Own
    {
        private Slots _items;

        public int Count { get; private set; }

        public void Add(T item) => _items[Count++] = item;

        public T? TryTake()
        {
            if (Count == 0)
            {
                return null;
            }

            var item = _items[--Count];
            _items[Count] = null;
            return item;
        }
    }
}
