using Wetware.Core;
using Wetware.Queue.Repair;

namespace Wetware.Queue.Storage;

/// <summary>
/// Payloads that are stored together, in memory, on a disk, or both. Invariant: a chunk that is in use has <see cref="Bytes"/> or is
/// stored.
/// </summary>
internal sealed class Chunk(int number)
{
    public readonly int Number = number;

    /// <summary>
    /// How many frozen copies of the payloads were made for snapshots before this chunk came into use, so that an older copy ignores the
    /// chunk. <c>int.MaxValue</c> while the chunk is unused.
    /// </summary>
    public volatile int UsedSince = int.MaxValue;

    /// <summary>The chunk's byte position in the snapshot from which the state was loaded; -1 if it is not there.</summary>
    public long SnapshotPlace = -1;

    /// <summary>The content, if it is in memory.</summary>
    public byte[]? Bytes;

    /// <summary>
    /// The ranges of this chunk that the write-ahead log also holds, so that its file can refer to them. Null if there are none, and once
    /// the chunk has a file.
    /// </summary>
    public List<LogExtent>? Logged;

    /// <summary>
    /// The chunk's id in snapshots, from cluster level 8 on. The chunk keeps it while in use, even across a restart. Invariant: the labels
    /// of chunks in use are unique and not 0.
    /// </summary>
    public uint Label;

    /// <summary>The file with the content; null if there is none.</summary>
    public IStoredBytes? File;

    /// <summary>The number of the write that is in progress; 0 if there is none.</summary>
    public long Write;

    /// <summary>Whether a frozen copy reads <see cref="Bytes"/>, so that this memory cannot be used again.</summary>
    public bool IsShared;

    /// <summary>Whether the chunk's file has failed a read. Then each record is read and verified alone, and compaction skips it.</summary>
    public volatile bool IsDamaged;

    /// <summary>Whether the next <see cref="DamageSearch"/> checks this chunk's payloads for damage.</summary>
    public bool IsSuspect;

    /// <summary>Whether the <see cref="DamageSearch"/> in progress looks at it.</summary>
    public bool IsSearched;

    /// <summary>
    /// Whether the chunk comes from a snapshot and was not verified since. Then it can have records that are marked as lost.
    /// </summary>
    public volatile bool IsUnread;

    /// <summary>Bytes of all the chunk's records, including freed ones. A record is a payload with a header.</summary>
    public int Used;

    /// <summary>Bytes of the records that were not freed.</summary>
    public int Live;

    /// <summary>The chunk that was filled after this one, and is probably read after it.</summary>
    public Chunk? Next;

    /// <summary>The chunk's handle in the LRU list of the <see cref="ChunkCache"/>; 0 without <see cref="Bytes"/>.</summary>
    public int LruHandle;

    /// <summary>Whether the content can be read from a disk.</summary>
    public bool IsStored => SnapshotPlace >= 0 || File is not null;

    public bool IsWriting => Write != 0;

    /// <summary>
    /// Marks the chunk as damaged and suspect. Returns whether the damage is new. Any thread can call it while the chunk is in use.
    /// </summary>
    public bool MarkDamaged()
    {
        if (IsDamaged)
        {
            return false;
        }

        IsDamaged = true;
        Volatile.Write(ref IsSuspect, true);
        return true;
    }
}
