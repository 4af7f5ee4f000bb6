using Wetware.Queue.Storage;

namespace Wetware.Queue.Snapshots;

/// <summary>Where a snapshot has the payload of a message.</summary>
/// <param name="Chunk">The snapshot's id of the chunk with the payload; 0 if the payload is the next individually copied record.</param>
/// <param name="Start">The position of the record in that chunk; 0 without a chunk.</param>
/// <param name="Length">Bytes of the payload with its headers.</param>
internal readonly record struct RecordLocation(uint Chunk, uint Start, uint Length)
{
    /// <summary>Where a snapshot has a payload.</summary>
    /// <param name="place">The payload's location in this replica's own chunks.</param>
    /// <param name="chunks">
    /// For each chunk of the state, its id in the snapshot; 0 if the snapshot does not include the chunk as a whole.
    /// </param>
    public static RecordLocation Of(PayloadLocation place, uint[] chunks) =>
        place.Length > 0 && chunks[place.Chunk] is > 0 and var name
            ? new(name, (uint)place.Start, (uint)place.Length)
            : new(0, 0, (uint)place.Length);

    /// <summary>The place of a record that follows this one.</summary>
    public RecordLocation Next(uint length) => new(Chunk, Chunk == 0 ? 0 : Start + (uint)PayloadRecord.Bytes((int)Length), length);
}
