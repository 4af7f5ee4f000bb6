using Wetware.Core;
using Wetware.Raft.Log.Format;

namespace Wetware.Raft.Log;

/// <summary>A segment file in use. The write-ahead log is a chain of these files, and a batch is one write to it.</summary>
internal sealed class Segment(ulong number, IFile file, ulong incarnation) : IDisposable
{
    public ulong Number { get; } = number;

    public string Name { get; } = FileNames.Segment(number);

    public IFile File { get; } = file;

    /// <summary>The capacity of the segment in bytes, including its header.</summary>
    public int Bytes { get; init; }

    /// <summary>Whether the file is extended from <see cref="Bytes"/> to the full size of a segment by a sparse region (a hole).</summary>
    public bool IsPadded { get; set; }

    /// <summary>
    /// The previous segment, to be marked as not being the last once this one's first batch is on disk; null if there is none, or once that
    /// is done.
    /// </summary>
    public Segment? Unsealed { get; set; }

    public uint Salt { get; } = SegmentHeader.Salt(number, incarnation);

    /// <summary>The number of needed entries in the segment. Invariant: never negative.</summary>
    public long Live { get; private set; }

    /// <summary>The size of the needed entries in bytes. Invariant: never negative.</summary>
    public long LiveBytes { get; private set; }

    /// <summary>The last batch that marks data of this segment as unneeded. It must be on disk before the file is deleted.</summary>
    public ulong NeededUntil { get; private set; }

    /// <summary>Counts an entry with a payload of <paramref name="length"/> bytes.</summary>
    public void AddLive(int length)
    {
        Live++;
        LiveBytes += RecordHeader.Occupied(length);
    }

    /// <summary>Stops counting an entry as needed, because <paramref name="batch"/> has compacted, replaced or moved it.</summary>
    public void DropLive(int length, ulong batch)
    {
        Live--;
        LiveBytes -= RecordHeader.Occupied(length);
        Invariant.Check(Live >= 0 && LiveBytes >= 0);
        NeedUntil(batch);
    }

    public void NeedUntil(ulong batch) => NeededUntil = Math.Max(NeededUntil, batch);

    public void Dispose() => File.Dispose();
}
