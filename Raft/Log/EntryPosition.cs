using Wetware.Core;

namespace Wetware.Raft.Log;

/// <summary>The location of an entry's record in the segments, with the facts about the entry that are kept in memory.</summary>
/// <param name="Term">Its term.</param>
/// <param name="Segment">The low 32 bits of the segment's number, which are unique among the segments in use.</param>
/// <param name="Offset">The offset of its record in the segment; 0 if the entry is lost without a record.</param>
/// <param name="Length">Bytes of its payload.</param>
/// <param name="Type">Its type.</param>
/// <param name="State">Whether the entry can be read.</param>
internal readonly record struct EntryPosition(Term Term, uint Segment, int Offset, int Length, EntryType Type, EntryState State)
{
    /// <summary>Whether a segment has a record of the entry. No record is at offset 0, which belongs to the segment's header.</summary>
    public bool HasRecord => Offset != 0;
}
