using Wetware.Core;

namespace Wetware.Rpc;

/// <summary>
/// Limits the memory that the peers of several connections can make this process hold together. When it is exceeded, the connection that
/// holds the most ends, so that those that hold little continue. Three quarters are a reserve for preferred connections: others end first
/// while these take no more. Safe for concurrent use.
/// </summary>
/// <param name="bytesMax">The limit in bytes.</param>
public sealed class SharedMemoryQuota(long bytesMax)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<Action<string>, long> _parts = [];
    private readonly Dictionary<Action<string>, Func<bool>> _isPreferred = [];
    private long _bytes;

    /// <summary>The limit.</summary>
    public long BytesMax => bytesMax;

    /// <summary>The bytes that the peers hold now.</summary>
    public long Bytes => Volatile.Read(ref _bytes);

    /// <summary>Adds a connection.</summary>
    /// <param name="part">Ends the connection for a reason, on another thread. It also stands for the connection here.</param>
    /// <param name="isPreferred">Returns whether it can use the reserve.</param>
    internal void Add(Action<string> part, Func<bool> isPreferred)
    {
        lock (_gate)
        {
            _parts.Add(part, 0);
            _isPreferred.Add(part, isPreferred);
        }
    }

    /// <summary>Removes a connection that has ended.</summary>
    internal void Remove(Action<string> part)
    {
        lock (_gate)
        {
            Take(part);
        }
    }

    /// <summary>Records what one connection holds now. Ends the one that holds the most if all hold too much.</summary>
    internal void Update(Action<string> part, long bytes)
    {
        Action<string>? largest = null;
        long held = 0;
        lock (_gate)
        {
            if (!_parts.TryGetValue(part, out var before))
            {
                return;
            }

            _parts[part] = bytes;
            Volatile.Write(ref _bytes, _bytes + bytes - before);
            if (_bytes > bytesMax)
            {
                var kinds = _parts.ToLookup(one => _isPreferred[one.Key]());
                var isReserveFull = kinds[true].Sum(static one => one.Value) > bytesMax / 4 * 3;
                (largest, held) = kinds[isReserveFull].MaxBy(static one => one.Value);
                Take(largest);
            }
        }

        largest?.Invoke($"all connections together take more than {bytesMax} bytes here, and this one takes the most: {held}");
    }

    private void Take(Action<string> part)
    {
        if (_parts.Remove(part, out var bytes))
        {
            Volatile.Write(ref _bytes, _bytes - bytes);
            Invariant.Check(_isPreferred.Remove(part) && _bytes >= 0);
        }
    }
}
