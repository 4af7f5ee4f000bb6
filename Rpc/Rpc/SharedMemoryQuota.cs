using Wetware.Core;

namespace Wetware.Rpc;

/// <summary>
/// Limits the total memory that the peers of several connections can make this process hold. When the limit is exceeded, connections are
/// grouped by owner, such as an account, and the largest connection of the largest group is ended. So owners that use little memory can
/// continue. Three quarters of the limit are reserved for preferred connections (see <c>MemoryQuota.IsPreferred</c>): while those stay
/// within the reserve, only other connections are ended. Safe for concurrent use.
/// </summary>
/// <param name="bytesMax">The limit in bytes.</param>
public sealed class SharedMemoryQuota(long bytesMax)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<Action<string>, long> _parts = [];
    private readonly Dictionary<Action<string>, (Func<bool> IsPreferred, object Owner)> _traits = [];
    private long _bytes;

    /// <summary>The limit in bytes.</summary>
    public long BytesMax => bytesMax;

    /// <summary>The bytes that this process currently holds for all the peers.</summary>
    public long Bytes => Volatile.Read(ref _bytes);

    /// <summary>Adds a connection.</summary>
    /// <param name="part">
    /// Ends the connection, on another thread. Its argument is the text of the close reason. The delegate is also the connection's key in
    /// this class.
    /// </param>
    /// <param name="isPreferred">Returns whether the connection can use the reserved three quarters.</param>
    /// <param name="owner">Connections with equal owners count together; null if it counts alone.</param>
    internal void Add(Action<string> part, Func<bool> isPreferred, object? owner = null)
    {
        lock (_gate)
        {
            _parts.Add(part, 0);
            _traits.Add(part, (isPreferred, owner ?? part));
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

    /// <summary>Records what one connection holds now. Ends connections until the total is within the limit.</summary>
    internal void Update(Action<string> part, long bytes)
    {
        List<(Action<string> End, string Reason)>? ended = null;
        lock (_gate)
        {
            if (!_parts.TryGetValue(part, out var before))
            {
                return;
            }

            _parts[part] = bytes;
            Volatile.Write(ref _bytes, _bytes + bytes - before);
            while (_bytes > bytesMax)
            {
                (ended ??= []).Add(TakeLargest());
            }
        }

        ended?.ForEach(static one => one.End(one.Reason));
    }

    private (Action<string> End, string Reason) TakeLargest()
    {
        var kinds = _parts.Where(static one => one.Value > 0).ToLookup(one => _traits[one.Key].IsPreferred());
        var isReserveFull = kinds[true].Sum(static one => one.Value) > bytesMax / 4 * 3;
        var owned = kinds[isReserveFull].GroupBy(one => _traits[one.Key].Owner).MaxBy(static all => all.Sum(static one => one.Value))!;
        var largest = owned.MaxBy(static one => one.Value).Key;
        var who = owned.Count() == 1 ? "this one takes" : $"the {owned.Count()} of this peer take";
        Take(largest);
        return (
            largest,
            $"all connections together take more than {bytesMax} bytes here, and {who} the most: {owned.Sum(static one => one.Value)}"
        );
    }

    private void Take(Action<string> part)
    {
        if (_parts.Remove(part, out var bytes))
        {
            Volatile.Write(ref _bytes, _bytes - bytes);
            Invariant.Check(_traits.Remove(part) && _bytes >= 0);
        }
    }
}
