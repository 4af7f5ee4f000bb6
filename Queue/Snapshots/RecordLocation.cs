using Wetware.Queue.Storage;

namespace Wetware.Queue.Snapshots;

/// <summary>Where a snapshot has the payload of a message.</summary>
/// <param name="Chunk">The number of a whole chunk in the snapshot, from 1 on; 0 for the next one of the copied records.</param>
/// <param name="Start">The position of the record in that chunk; 0 without a chunk.</param>
/// <param name="Length">Bytes of the payload with its headers.</param>
internal readonly record struct RecordLocation(uint Chunk, uint Start, uint Length)
{
    /// <summary>The place of a record that follows this one.</summary>
    public RecordLocation Next(uint length) => new(Chunk, Chunk == 0 ? 0 : Start + (uint)PayloadRecord.Bytes((int)Length), length);
}
