using Wetware.Raft.Log.Format;

namespace Wetware.Raft.Log;

/// <summary>Finds the link record of a segment: its first record, which names the previous segment.</summary>
internal sealed class LinkFinder : IRecordSink
{
    public LinkRecord? Link { get; private set; }

    public void OnRecord(ulong sequence, in RecordHeader header, int offset, ReadOnlySpan<byte> payload, bool isIntact)
    {
        if (header.Type == RecordType.Link)
        {
            Link ??= LinkRecord.Of(header);
        }
    }

    public void OnHole(ulong firstSequence, ulong lastSequence)
    {
        // Nothing to do: the scanner counts lost batches itself.
    }
}
