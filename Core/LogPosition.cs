namespace Wetware.Core;

/// <summary>Where some bytes lie in the write-ahead log of this node. The default value stands for nowhere.</summary>
/// <param name="Segment">The number of the segment, from 1 on.</param>
/// <param name="Offset">The offset in its file.</param>
internal readonly record struct LogPosition(ulong Segment, int Offset)
{
    public bool IsKnown => Segment != 0;

    /// <summary>The position of a later byte.</summary>
    public LogPosition Plus(int bytes) => IsKnown ? new(Segment, Offset + bytes) : default;
}
