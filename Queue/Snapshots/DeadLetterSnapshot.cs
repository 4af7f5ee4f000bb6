using Wetware.Protocol.Queues;
using Wetware.Queue.Messages;

namespace Wetware.Queue.Snapshots;

/// <summary>
/// The format of the records that say where and why a queue's dead letters failed. It is used in snapshots and in splits (moves of queues
/// to another Raft group), from cluster level 2 on.
/// </summary>
internal static class DeadLetterSnapshot
{
    private const int RecordBytesMin = 36;

    public static int Measure(DeadLetterRecord? record) => record is null ? 0 : RecordBytesMin + record.Source.Length + record.Error.Length;

    public static void Save(ref SnapshotWriter writer, IReadOnlyCollection<KeyValuePair<ulong, DeadLetterRecord>> records)
    {
        writer.UInt32((uint)records.Count);
        foreach (var (offset, record) in records)
        {
            writer.UInt64(offset);
            writer.Bytes(record.Source);
            writer.UInt64(record.Offset);
            writer.UInt32(record.Attempts);
            writer.Bytes(record.Error);
            writer.UInt64(record.Time);
        }
    }

    /// <summary>Reads records, and attaches each to its message, which must be in the queue already.</summary>
    public static void Load(SnapshotReader reader, QueueState state, LiveQueue queue)
    {
        byte[] source = [];
        for (var left = reader.Count((long)queue.Live, RecordBytesMin); left > 0; left--)
        {
            var offset = reader.UInt64();
            var name = reader.Bytes(QueueLimits.QueueNameBytesMax);
            source = name.SequenceEqual(source) ? source : name.ToArray();
            var (before, attempts) = (reader.UInt64(), reader.UInt32());
            var error = DeadLetterRecord.Shorten(reader.Bytes(QueueLimits.ErrorBytesMax));
            var slot = queue.Index.Find(offset);
            SnapshotReader.Require(slot != 0, "the snapshot describes a dead letter that it lacks");
            state.Letters.Set(
                queue,
                offset,
                new(source, before, attempts, error, reader.UInt64()) { PayloadBytes = state.Messages.Read(slot).Payload.Length }
            );
        }
    }
}
