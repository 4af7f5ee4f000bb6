namespace Wetware.Core;

/// <summary>
/// Tells the pools whether the heap has room for unused memory. They have no share of it: near its limit, they keep only a minimum. Safe
/// for concurrent use.
/// </summary>
internal static class HeapRoom
{
    /// <summary>Free bytes below which the heap is tight. It is twice what all pools can keep.</summary>
    private const long FreeBytesMin = 256L << 20;

    private static readonly long s_limit = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;
    private static int s_collections = -1;
    private static bool s_isTight;

    /// <summary>Whether the heap is near its limit. Measured again after each full collection.</summary>
    public static bool IsTight
    {
        get
        {
            var collections = GC.CollectionCount(GC.MaxGeneration);
            if (collections != s_collections)
            {
                Measure(collections);
            }

            return s_isTight;
        }
    }

    private static void Measure(int collections)
    {
        var wasTight = s_isTight;
        (s_collections, s_isTight) = (collections, s_limit - GC.GetTotalMemory(forceFullCollection: false) < FreeBytesMin);
        if (s_isTight && !wasTight)
        {
            ByteArrays.Clear();
        }
    }
}
