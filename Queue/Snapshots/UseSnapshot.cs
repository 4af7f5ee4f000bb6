using Wetware.Protocol.Queues;

namespace Wetware.Queue.Snapshots;

/// <summary>The fields that a queue has from cluster level 11 on. A queue in which all are empty has none in a snapshot.</summary>
internal static class UseSnapshot
{
    private const int ConsumerBytesMin = 8;

    public static void Save(ref SnapshotWriter writer, QueueUses uses, ulong undeliverableBytes)
    {
        writer.Byte((byte)uses.Traits);
        writer.UInt64(uses.Since);
        writer.UInt64(uses.ResumedAt);
        writer.UInt32((uint)uses.Consumers.Length);
        foreach (var consumer in uses.Consumers)
        {
            writer.UInt32(consumer.Tag);
            writer.Bytes(consumer.Name);
        }

        writer.UInt64(undeliverableBytes);
    }

    public static void Load(SnapshotReader reader, LiveQueue into)
    {
        var uses = new QueueUses
        {
            Traits = (QueueTraits)reader.Byte(),
            Since = reader.UInt64(),
            ResumedAt = reader.UInt64(),
            Consumers = new QueueUses.Consumer[reader.Count(QueueLimits.ConsumersMax, ConsumerBytesMin)],
        };
        for (var i = 0; i < uses.Consumers.Length; i++)
        {
            uses.Consumers[i] = new(reader.UInt32(), reader.Bytes(QueueLimits.QueueNameBytesMax).ToArray());
        }

        into.Uses = uses;
        into.UndeliverableBytes = reader.UInt64();
    }
}
