using System.Runtime.CompilerServices;

namespace Wetware.Raft.Log.Format;

/// <summary>
/// The layout of a batch, which is one write to the log: the records, then the frame with copies of their headers. Each of the two is
/// padded to a sector.
/// </summary>
internal static class BatchLayout
{
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int Align(int bytes, int sectorBytes) => (bytes + sectorBytes - 1) & -sectorBytes;

    /// <summary>
    /// The size of a whole batch of <paramref name="count"/> records that take <paramref name="recordBytes"/>, in bytes. Neither argument
    /// includes the end record that closes each batch, but the result does.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static long Total(long recordBytes, int count, int sectorBytes)
    {
        var mask = -(long)sectorBytes;
        var records = (recordBytes + RecordHeader.Bytes + sectorBytes - 1) & mask;
        var frame = ((long)FrameHeader.LengthOf(count) + sectorBytes - 1) & mask;
        return records + frame;
    }

    /// <summary>The largest payload that fits in a segment, together with the records at the segment's start.</summary>
    public static int PayloadBytesMax(int segmentBytes, int sectorBytes) =>
        segmentBytes - sectorBytes - (int)Total(2 * RecordHeader.Bytes, 2, sectorBytes) - sectorBytes;
}
