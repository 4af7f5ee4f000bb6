using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// A queue in one incarnation of its cluster; a restore or recovery starts a new incarnation. Leases and offsets are valid only with the
/// binding that has returned them.
/// </summary>
/// <param name="queue">The handle.</param>
/// <param name="commands">The commands of the incarnation.</param>
/// <param name="id">The id of the queue in that incarnation.</param>
internal sealed class QueueBinding(MessageQueue queue, PinnedCommands commands, QueueId id)
{
    /// <summary>The last placement group whose telemetry has been told the name of the queue.</summary>
    private ulong _namedIn = ulong.MaxValue;

    public MessageQueue Queue => queue;

    public PinnedCommands Commands => commands;

    /// <summary>The id of the queue, with its placement group (shard) as far as this client knows.</summary>
    public QueueId Id
    {
        get
        {
            var current = commands.Moves.Follow(id);
            if (Volatile.Read(ref _namedIn) != current.Group.Value)
            {
                commands.LearnName(current, queue.Name);
                Volatile.Write(ref _namedIn, current.Group.Value);
            }

            return current;
        }
    }

    public QueueSender Sender => commands.SenderOf(Id.Group);

    /// <summary>The name of the queue in the metrics of its consumers.</summary>
    public string ConsumerLabel => Sender.Telemetry.ConsumerLabels.Of(queue.Name);
}
