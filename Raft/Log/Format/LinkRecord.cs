using Wetware.Core;

namespace Wetware.Raft.Log.Format;

/// <summary>
/// The first record of a segment, which links it to the previous one. On disk, its values are stored in the group, index and term fields of
/// an ordinary record header.
/// </summary>
/// <param name="Previous">The number of the previous segment; zero if there is none.</param>
/// <param name="PreviousEnd">The byte offset at which the valid data of the previous segment ends.</param>
/// <param name="LastBatch">The number of the last batch (one write to the log) before this segment.</param>
internal readonly record struct LinkRecord(ulong Previous, ulong PreviousEnd, ulong LastBatch)
{
    public static LinkRecord Of(in RecordHeader header)
    {
        Invariant.Check(header.Type == RecordType.Link);
        return new(header.Group.Value, header.Index.Value, header.Term.Value);
    }

    public RecordHeader ToHeader(uint batch) =>
        new()
        {
            Type = RecordType.Link,
            Batch = batch,
            Group = new(Previous),
            Index = new(PreviousEnd),
            Term = new(LastBatch),
        };
}
