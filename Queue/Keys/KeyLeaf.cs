using Wetware.Queue.Storage;

namespace Wetware.Queue.Keys;

/// <summary>
/// A leaf of the key tree: the keys from <see cref="First"/> up to that of the next leaf, as a <see cref="LeafPage"/>. Invariant: a leaf
/// with keys has <see cref="Bytes"/>, a <see cref="Block"/> whose <see cref="Deltas"/> give the same content, or both.
/// </summary>
internal struct KeyLeaf
{
    /// <summary>No key of the leaf is less than this.</summary>
    public byte[] First;

    /// <summary>The content, if it is in memory.</summary>
    public byte[]? Bytes;

    /// <summary>The earliest expiry of its keys; 0 if none expires.</summary>
    public ulong Due;

    /// <summary>The latest expiry of the leaf's keys, as in <see cref="KeyRecord.End"/>; 0 if it has no keys.</summary>
    public ulong End;

    /// <summary>
    /// The number of the block in the <see cref="ColdStore"/> (on disk) with the leaf's content before the deltas; 0 for none.
    /// </summary>
    public uint Block;

    /// <summary>
    /// The changes since <see cref="Block"/> was written. Invariant: a leaf with deltas has a block, and has been neither empty nor
    /// oversized since.
    /// </summary>
    public LeafDeltas Deltas;

    /// <summary>A Bloom filter of the leaf's keys. Invariant: it has no false negatives while the leaf has a block.</summary>
    public LeafFilter Filter;

    /// <summary>The sum of <see cref="LeafPage.SizeOf"/> for its entries.</summary>
    public int Used;

    /// <summary>The bytes that the leaf's keys count towards quotas: the sum of their <see cref="KeyEntry.Cost"/>.</summary>
    public int Cost;

    /// <summary>The leaf's node in the <see cref="LeafIndex"/>.</summary>
    public IndexNode Parent;

    /// <summary>This field and the next hold the numbers of the neighbouring leaves in key order; 0 at the ends.</summary>
    public int Previous;
    public int Next;

    /// <summary>The epoch in which <see cref="Bytes"/> was allocated. It tells whether a frozen copy shares that array.</summary>
    public int Epoch;

    /// <summary>
    /// The version (see <see cref="LeafCache.EndVersion"/>) at which the leaf's keys last changed. Eviction does not update it.
    /// </summary>
    public int Version;

    /// <summary>The leaf's handle in the LRU list of the <see cref="LeafCache"/>; 0 without <see cref="Bytes"/>.</summary>
    public int LruHandle;
}
