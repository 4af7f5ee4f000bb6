using Wetware.Protocol.Queues;

namespace Wetware.Queue.Snapshots;

/// <summary>The subscribers of a queue in a snapshot. A queue without any has no such fields.</summary>
internal static class SubscriberSnapshot
{
    private const int BytesMin = 12;

    public static void Save(ref SnapshotWriter writer, Subscription[] subscribers)
    {
        writer.UInt32((uint)subscribers.Length);
        foreach (var subscription in subscribers)
        {
            writer.Bytes(subscription.Name);
            writer.UInt32(subscription.Id.Value);
            writer.UInt32((uint)subscription.Id.Group.Value);
        }
    }

    public static Subscription[] Load(SnapshotReader reader)
    {
        var subscribers = new Subscription[reader.Count(QueueLimits.SubscribersMax, BytesMin)];
        for (var i = 0; i < subscribers.Length; i++)
        {
            var name = reader.Bytes(QueueLimits.QueueNameBytesMax).ToArray();
            subscribers[i] = new(name, new(reader.UInt32()) { Group = new(reader.UInt32()) });
        }

        return subscribers;
    }
}
