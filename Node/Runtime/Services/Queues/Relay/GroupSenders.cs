using System.Collections.Concurrent;
using Wetware.Capnp;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Consensus.Proposals;
using Wetware.Host.Replication;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wire = Wetware.Protocol.Queues.Generated;

namespace Wetware.Host.Services.Queues.Relay;

/// <summary>Carries out commands of the node itself in any group, exactly once each. Safe for concurrent use.</summary>
internal sealed class GroupSenders(IGroupRouter queues, Outboxes outboxes) : IQueueCommands, ICommandTarget
{
    private readonly ConcurrentDictionary<GroupId, QueueSender> _senders = new();

    public ValueTask<QueueReply> ExecuteAsync(QueueCommand command, CancellationToken cancellationToken = default) =>
        _senders.GetOrAdd(command.Group, static (group, self) => self.NewSender(group), this).ExecuteAsync(command, cancellationToken);

    /// <summary>The queues of other groups to which a command publishes; null unless it is a transaction across groups.</summary>
    private static HashSet<QueueId>? TargetsOf(GroupId group, ReadOnlyMemory<byte> command)
    {
        using var reader = new MessageReader();
        reader.Open(command);
        if (reader.GetRoot<Wire.Command.Reader>() is not { Which: Wire.Command.Which.Across } wire)
        {
            return null;
        }

        var operations = wire.Across.Operations;
        var groups = wire.Across.Groups;
        var targets = new HashSet<QueueId>();
        for (var i = 0; i < operations.Count; i++)
        {
            targets.Add(new QueueId(operations[i].Queue) { Group = new GroupId(groups[i]) });
        }

        Invariant.Check(targets.RemoveWhere(target => target.Group == group) > 0);
        return targets;
    }

    private QueueSender NewSender(GroupId group) => new(this, group);

    int ICommandTarget.LevelOf(GroupId group) => queues.LevelOf(group);

    async ValueTask<Outcome> ICommandTarget.ProposeAsync(
        GroupId group,
        ReadOnlyMemory<byte> command,
        PooledBuffer reply,
        CancellationToken stop
    )
    {
        if (TargetsOf(group, command) is { } targets)
        {
            command = await outboxes.RedirectAsync(group, command, targets, account: 0, stop).ConfigureAwait(false);
        }

        return await queues
            .RequestAsync(new(group, RequestKind.Command, command), new(reply, Resumption.Alone), stop)
            .ConfigureAwait(false);
    }
}
