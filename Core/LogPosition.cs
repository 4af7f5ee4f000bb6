namespace Wetware.Core;

/// <summary>The position of some bytes in the write-ahead log of this node. The default value means that the position is unknown.</summary>
/// <param name="Segment">The number of the log's segment file, from 1 on.</param>
/// <param name="Offset">The byte offset in that file.</param>
internal readonly record struct LogPosition(ulong Segment, int Offset)
{
    public bool IsKnown => Segment != 0;

    /// <summary>The position that is <c>bytes</c> further on in the same segment. An unknown position stays unknown.</summary>
    public LogPosition Plus(int bytes) => IsKnown ? new(Segment, Offset + bytes) : default;
}
