using Wetware.Capnp;
using Wire = Wetware.Protocol.Queues.Generated;

namespace Wetware.Queue.Keys;

/// <summary>
/// Loads what the searches of a transaction will need into the processor's cache. A search of a large tree misses that cache about six
/// times, and each read waits for the one before. Here all keys take each step together, in a loop so short that their reads overlap
/// (group prefetching). It changes nothing, and reads no disk.
/// </summary>
internal sealed class BatchWarmer(LeafIndex index, LeafCache leaves)
{
    /// <summary>Fewer keys have too little to overlap.</summary>
    private const int KeysMin = 4;

    /// <summary>The keys that take the steps together.</summary>
    private const int GroupKeys = 32;

    /// <summary>The memory of further keys would push that of the first ones out of the cache.</summary>
    private const int KeysMax = 512;

    private readonly IndexNode[] _nodes = new IndexNode[GroupKeys];

    /// <summary>A sum of what was read, without which the compiler would drop the reads.</summary>
    public long Checksum { get; private set; }

    /// <summary>Takes the operations on keys that a transaction starts with. The caller then resets the read limit of their message.</summary>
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
            // The check reports it. Replicas have trees of different sizes, so nothing here may decide a reply.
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

    /// <returns>Whether all had keys.</returns>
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
