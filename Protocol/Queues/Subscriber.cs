using Wetware.Capnp;

namespace Wetware.Protocol.Queues;

/// <summary>A queue that gets a copy of each new message of another queue, its source.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Id">Its id when it subscribed. A split may have moved it since.</param>
internal sealed record Subscriber(string Name, QueueId Id)
{
    /// <summary>
    /// In an answer: the number of the queue that takes the copies in the source's group, which is this one or an outbox.
    /// </summary>
    public uint Inlet { get; private init; }

    /// <summary>In an answer: the number of copies that wait in its outbox.</summary>
    public uint InOutbox { get; private init; }

    /// <exception cref="DecodeException">The list is malformed.</exception>
    public static Subscriber[] Read(StructListReader<Generated.Subscriber.Reader> list)
    {
        if (list.Count > QueueLimits.SubscribersMax)
        {
            throw new DecodeException("a list exceeds the limits of the queues");
        }

        var all = list.Count == 0 ? [] : new Subscriber[list.Count];
        for (var i = 0; i < all.Length; i++)
        {
            all[i] = new(list[i].Name.ToString(), IdOf(list[i])) { Inlet = list[i].Inlet, InOutbox = list[i].InOutbox };
        }

        return all;
    }

    public static QueueId IdOf(Generated.Subscriber.Reader wire) => new(wire.Queue) { Group = new(wire.Group) };

    public void Write(Generated.Subscriber.Builder wire)
    {
        wire.SetName(Name);
        wire.Queue = Id.Value;
        wire.Group = (uint)Id.Group.Value;
    }
}
