using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>A queue in one incarnation of its cluster. Leases and offsets are valid only with the binding that has returned them.</summary>
/// <param name="queue">The handle.</param>
/// <param name="commands">The commands of the incarnation.</param>
/// <param name="id">The number of the queue there.</param>
internal sealed class QueueBinding(MessageQueue queue, PinnedCommands commands, QueueId id)
{
    public MessageQueue Queue => queue;

    public PinnedCommands Commands => commands;

    /// <summary>The number of the queue, in its placement group as far as this client knows.</summary>
    public QueueId Id => commands.Moves.Follow(id);
}
