using System.Runtime.InteropServices;
using Wetware.Core.Threading;

namespace Wetware.Core;

/// <summary>
/// Tells the pools of arrays and objects whether the heap is near its limit, so that they then keep only a minimum of unused memory. It
/// measures after each full garbage collection. Safe for concurrent use.
/// </summary>
internal sealed class HeapRoom
{
    /// <summary>
    /// The heap counts as near its limit ("tight") when it has fewer free bytes than this. It is twice what all pools can keep.
    /// </summary>
    public const long FreeBytesMin = 256L << 20;

    private readonly Func<long> _freeBytes;
    private readonly Action _trim;
    private volatile bool _isTight;

    /// <param name="freeBytes">Returns by how many bytes the heap can still grow.</param>
    /// <param name="trim">Called on the finalizer's thread when the heap has become tight.</param>
    public HeapRoom(Func<long> freeBytes, Action trim)
    {
        (_freeBytes, _trim, _isTight) = (freeBytes, trim, freeBytes() < FreeBytesMin);

        // Do not watch collections in a collectible assembly: the watcher re-registers its finalizer for ever, which would keep the
        // assembly loaded.
        _ = typeof(HeapRoom).IsCollectible ? null : new CollectionWatch(new WeakGCHandle<HeapRoom>(this));
    }

    /// <summary>The instance for the heap of this process.</summary>
    public static HeapRoom Process { get; } = Of(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes);

    /// <summary>Whether the heap is near its limit.</summary>
    public bool IsTight => _isTight;

    private static HeapRoom Of(long limit) => new(() => limit - GC.GetTotalMemory(forceFullCollection: false), ByteArrays.Clear);

    private void Measure()
    {
        var wasTight = _isTight;
        _isTight = _freeBytes() < FreeBytesMin;
        if (_isTight && !wasTight)
        {
            _trim();
        }
    }

    /// <summary>
    /// An unreferenced object whose finalizer measures the heap and registers itself again. It soon reaches the oldest generation, so only
    /// full collections run it.
    /// </summary>
    private sealed class CollectionWatch(WeakGCHandle<HeapRoom> room)
    {
        ~CollectionWatch() => Guard.Unowned.Run(static watch => watch.OnCollected(), this);

        private void OnCollected()
        {
            if (room.TryGetTarget(out var alive))
            {
                alive.Measure();
                GC.ReRegisterForFinalize(this);
            }
            else
            {
                room.Dispose();
            }
        }
    }
}
