namespace Wetware.Core.Threading;

/// <summary>
/// The unused arrays of one size. The one that was returned last is taken first, because it is the most likely to be in the processor's
/// cache. Safe for concurrent use.
/// </summary>
internal sealed class ArrayShelf
{
    private readonly Lock _gate = new();
    private readonly Stack<byte[]> _arrays = new();

    /// <summary>The number of arrays. Another thread can change it at any time.</summary>
    public int Count => _arrays.Count;

    /// <summary>Takes arrays until the destination is full or the shelf is empty, and returns their number.</summary>
    public int Take(Span<byte[]?> destination)
    {
        lock (_gate)
        {
            var count = Math.Min(destination.Length, _arrays.Count);
            for (var i = count - 1; i >= 0; i--)
            {
                destination[i] = _arrays.Pop();
            }

            return count;
        }
    }

    public void Put(params ReadOnlySpan<byte[]?> arrays)
    {
        lock (_gate)
        {
            foreach (var array in arrays)
            {
                _arrays.Push(array!);
            }
        }
    }

    /// <summary>Leaves all arrays to the garbage collector, and returns their total size in bytes.</summary>
    public long Clear()
    {
        lock (_gate)
        {
            var bytes = _arrays.TryPeek(out var array) ? (long)array.Length * _arrays.Count : 0;
            _arrays.Clear();
            return bytes;
        }
    }
}
