using Wetware.Capnp;
using Wire = Wetware.Protocol.Queues.Generated;

namespace Wetware.Queue.Keys;

/// <summary>
/// Loads the parts of the key tree that a transaction's key lookups will need into the processor's cache. A search of a large tree misses
/// that cache about six times, and each read waits for the one before. Here all keys take each step together, in a loop so short that their
/// reads overlap (group prefetching). It changes nothing, and reads no disk.
/// </summary>
internal sealed class BatchWarmer(LeafIndex index, LeafCache leaves)
{
    /// <summary>The minimum number of keys for prefetching. With fewer, too few memory reads overlap.</summary>
    private const int KeysMin = 4;

    /// <summary>The number of keys whose searches advance together.</summary>
    private const int GroupKeys = 32;

    /// <summary>The maximum number of prefetched keys. More would evict the first ones from the processor's cache.</summary>
    private const int KeysMax = 512;

    private readonly IndexNode[] _nodes = new IndexNode[GroupKeys];

    /// <summary>A sum of the prefetched values. It only exists so that the compiler does not optimize the reads away.</summary>
    public long Checksum { get; private set; }

    /// <summary>
    /// Prefetches for the leading key operations of a transaction. Afterwards, the caller must reset the read limit of the Cap'n Proto
    /// message that contains the operations.
    /// </summary>
    public void Warm(StructListReader<Wire.Operation.Reader> operations)
    {
        var count = operations.Count >= KeysMin && index.IsLarge ? Math.Min(operations.Count, KeysMax) : 0;
        try
        {
            for (var start = 0; start < count && WarmGroup(operations, start, Math.Min(GroupKeys, count - start)); )
            {
                start += GroupKeys;
            }
        }
        catch (DecodeException)
        {
            // The transaction's own check reports the malformed operation. Whether this code runs differs between replicas, so it must not
            // affect the reply.
            return;
        }
    }

    private static ReadOnlySpan<byte> KeyOf(Wire.Operation.Reader operation) =>
        operation.Which switch
        {
            Wire.Operation.Which.Put => operation.Put.Key.Span,
            Wire.Operation.Which.Expect => operation.Expect.Key.Span,
            Wire.Operation.Which.Delete => operation.Delete.Span,
            _ => default,
        };

    /// <returns>Whether all operations of this group were key operations, so that the next group is worth prefetching.</returns>
    private bool WarmGroup(StructListReader<Wire.Operation.Reader> operations, int start, int most)
    {
        var count = 0;
        for (; count < most && KeyOf(operations[start + count]) is { IsEmpty: false } key; count++)
        {
            _nodes[count] = index.FindBottom(key);
        }

        var sum = 0L;
        foreach (var node in _nodes.AsSpan(0, count))
        {
            sum += node.Touch();
        }

        Span<int> numbers = stackalloc int[count];
        for (var i = 0; i < count; i++)
        {
            numbers[i] = _nodes[i].LeafAt(_nodes[i].Search(KeyOf(operations[start + i])));
        }

        foreach (var number in numbers)
        {
            ref readonly var leaf = ref leaves[number];
            sum += leaf.Used + leaf.Filter[0] + leaf.LruHandle + (long)leaf.End + (leaf.Bytes is null ? 0 : 1);
        }

        foreach (var number in numbers)
        {
            sum += leaves[number].Bytes is { } page ? page[0] + page[64] : 0;
        }

        foreach (var number in numbers)
        {
            sum += leaves[number].Bytes is { } page ? new LeafPage(page)[0].Key[0] : 0;
        }

        Checksum = sum;
        return count == most;
    }
}
