using System.Text;
using Wetware.Protocol.Queues;

namespace Wetware.Queue;

/// <summary>
/// A subscriber of a queue. Its copies go to its inlet: the subscriber itself if it is in this Raft group, or else its outbox.
/// </summary>
/// <remarks>
/// "orders" is queue 4 of group 1, and its subscriber "orders.mail" is queue 7. A split moves "orders.mail" to group 2. Group 1 then has no
/// queue 7 with that name, so the copies go to the outbox for queue 7 of group 1, whose relay follows the move. The same happens in group 2
/// if "orders" moves instead. So a split changes no subscription.
/// </remarks>
internal sealed class Subscription(byte[] name, QueueId id)
{
    public readonly byte[] Name = name;

    /// <inheritdoc cref="Subscriber.Id"/>
    public readonly QueueId Id = id;

    public readonly byte[] OutboxName = Encoding.UTF8.GetBytes(OutboxQueues.NameForCopies(id));

    /// <summary>Saves a search by name for each message. Not replicated.</summary>
    private LiveQueue? _outbox;

    public static ulong HashOf(Subscription[] all)
    {
        var hash = 0UL;
        foreach (var subscription in all)
        {
            hash = StateHash.Mix(hash ^ StateHash.Of(subscription.Name), (subscription.Id.Group.Value << 32) | subscription.Id.Value);
        }

        return hash;
    }

    /// <summary>The queue that takes the copies; null if that is an outbox which does not exist yet.</summary>
    public LiveQueue? InletIn(QueueTable queues)
    {
        if (queues.Find(Id) is { Lanes: null, Backlog: null } local && local.Name.AsSpan().SequenceEqual(Name))
        {
            return local;
        }

        if (_outbox is null or { IsRemoved: true })
        {
            _outbox = queues.Find(OutboxName);
        }

        return _outbox;
    }
}
