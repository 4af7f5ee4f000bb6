using Wetware.Core;
using Wetware.Protocol.Queues;
using Wetware.Queue.Storage;

namespace Wetware.Queue.Keys;

/// <summary>
/// The values that are too large for a leaf of the key tree. They are stored like the payloads of messages, and so can be on disk. A
/// value's record has the key's revision in place of a message offset. Invariant: each stored value has one entry in the table of owners.
/// </summary>
internal sealed class LargeValues(PayloadStore payloads)
{
    /// <summary>The queue number in the records of large values. No real queue has it.</summary>
    public const int Queue = PayloadRecord.ValuesQueue;

    /// <summary>
    /// The leaf that holds each value's key, by the address of the value. The stored record cannot name its leaf, because leaves split.
    /// </summary>
    private readonly Dictionary<long, int> _owners = [];

    public int Count => _owners.Count;

    /// <summary>
    /// Whether a value is stored here instead of in its leaf. Values of reserved keys, which nodes use internally, always stay in their
    /// leaves, so each snapshot has a copy of them, and no damaged payload file can lose them.
    /// </summary>
    public static bool Takes(ReadOnlySpan<byte> key, int length) =>
        length > QueueLimits.SmallValueBytesMax && !key.StartsWith(QueueLimits.ReservedNames);

    /// <summary>Returns the leaf with the key whose value is stored at this position of a chunk; 0 if the value was freed.</summary>
    public int OwnerOf(int chunk, int start) => _owners.GetValueOrDefault(Address(chunk, start));

    /// <summary>Stores a copy of a value. The caller must then register its owner with <see cref="Claim"/>.</summary>
    public PayloadLocation Add(ulong revision, ReadOnlySpan<byte> value) => payloads.Add(Queue, revision, value, hasHeaders: false);

    /// <summary>Makes the leaf of a key the owner of its stored value.</summary>
    /// <returns>False if the value already has an owner.</returns>
    public bool Claim(int leaf, in KeyRecord record)
    {
        Invariant.Check(leaf > 0 && record is { Large.Length: > 0, SmallLength: 0 });
        return _owners.TryAdd(Address(record.Large.Chunk, record.Large.Start), leaf);
    }

    /// <summary>Records that a key has moved to another leaf. Does nothing if its value is small or was freed.</summary>
    public void Pass(in KeyRecord record, int leaf)
    {
        if (record.Large.Length > 0 && OwnerOf(record.Large.Chunk, record.Large.Start) > 0)
        {
            _owners[Address(record.Large.Chunk, record.Large.Start)] = leaf;
        }
    }

    /// <summary>A value. Valid until the next payload is read, added or freed.</summary>
    /// <exception cref="IOException">It cannot be read from the disk.</exception>
    public ReadOnlySpan<byte> Read(scoped in KeyRecord record) => payloads.ReadAlone(record.AsMessage, Queue, record.Revision);

    /// <summary>Whether <see cref="Read"/> would use the disk.</summary>
    public bool IsOnDisk(in KeyRecord record) => record.Large.Length > 0 && payloads.Chunks[record.Large.Chunk].Bytes is null;

    public void Free(in KeyRecord record)
    {
        Invariant.Check(_owners.Remove(Address(record.Large.Chunk, record.Large.Start)));
        payloads.Free(record.Large);
    }

    private static long Address(int chunk, int start) => ((long)chunk * Limits.PayloadChunkBytes) + start;
}
