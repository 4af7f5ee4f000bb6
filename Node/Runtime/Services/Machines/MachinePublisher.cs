using System.Text;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Replication;
using Wetware.Host.Services.Queues;
using Wetware.Protocol;
using Wetware.Protocol.Machines;
using Wetware.Protocol.Queues;
using Wetware.Queue.Applications;

namespace Wetware.Host.Services.Machines;

/// <summary>
/// Moves the messages that application state machines have published into the outboxes of their Raft groups: the internal queues that
/// deliver messages to other groups. A key in the group, the cursor, has the number of the next message to move. One transaction checks
/// that the cursor is unchanged, publishes the messages and advances the cursor. So each message moves once, however many replicas try.
/// Safe for concurrent use.
/// </summary>
/// <param name="groups">The groups.</param>
/// <param name="commands">Carries out transactions across groups.</param>
/// <param name="homes">Knows the group of each queue.</param>
internal sealed class MachinePublisher(IGroupRouter groups, IQueueCommands commands, QueueDirectory homes)
{
    /// <summary>The maximum number of messages in one transaction.</summary>
    private const int MessagesMax = 2_048;

    /// <summary>The most bytes of the messages in one transaction. A larger message goes alone.</summary>
    private const int BytesMax = 1 << 20;

    private static ReadOnlyMemory<byte> Cursor { get; } = "ww/machines/published"u8.ToArray();

    /// <summary>The oldest messages that wait, as many as one transaction takes. Must be called on the machine's thread.</summary>
    public static PublishedMessage[] Next(MachineCore core)
    {
        var bytes = 0;
        return [.. core.Unpublished.Take(MessagesMax).TakeWhile((message, i) => (bytes += BytesOf(message)) <= BytesMax || i == 0)];

        static int BytesOf(in PublishedMessage message) => message.Payload.Length + message.Options.Length;
    }

    /// <summary>
    /// Publishes the given messages, skipping any that the cursor has already passed, and then lets the machine drop them.
    /// </summary>
    /// <exception cref="WetwareException">A group has not answered, or an outbox is full.</exception>
    public async Task MoveAsync(GroupId group, string machine, PublishedMessage[] messages, CancellationToken stop)
    {
        var cursor = (await groups.AskAsync(QueueQuery.Get(Cursor).In(group), stop).ConfigureAwait(false)).Keys.SingleOrDefault();
        var moved = PublishCursor.Decode(cursor.Value.Span);
        var renumbers = groups.LevelOf(group) >= FeatureLevel.AdoptedStates;
        if (renumbers && Array.Exists(messages, message => message.Number < moved.Next && !moved.HasPassed(message)))
        {
            // Another replica has used the number of a message that is still due. The confirmation below gives it a new one.
            messages = [];
        }

        var queues = new Dictionary<string, QueueInfo[]>(StringComparer.Ordinal);
        List<QueueOperation> operations = [QueueOperation.Expect(Cursor, cursor.Revision).In(group)];
        foreach (var message in messages.Where(message => message.Number >= moved.Next))
        {
            var (number, name, payload) = message;
            var all = queues.TryGetValue(name, out var known) ? known : queues[name] = await OpenAsync(name, stop).ConfigureAwait(false);
            var options = MessageOptions.Decode(message.Options);

            // The number of a message group starts with the hash by which clients choose its partition. Messages without a group go to
            // the first one, which keeps them in order.
            var queue = all[renumbers ? (uint)options.Group % all.Length : 0];

            // The dedupe key includes the group: a new machine with the name of a removed one counts from 0 again, but in another group.
            var key = queue.Options.Dedupe ? Encoding.UTF8.GetBytes($"{machine}/{group}/{number}") : null;
            operations.Add(
                options.Enqueue(queue.Id, key, payload) with
                {
                    IsRequired = true,
                    IsDelivery = renumbers && queue.Id.Group == group,
                }
            );
        }

        if (operations.Count > 1)
        {
            moved = new(messages[^1].Number + 1, renumbers ? messages[^1].Entry : LogIndex.Zero);
            operations.Add(QueueOperation.Put(Cursor, moved.Encode()).In(group));
            var reply = await commands.ExecuteAsync(QueueCommand.Transact(operations), stop).ConfigureAwait(false);
            if (reply.Status == QueueStatus.KeyChanged)
            {
                return;
            }

            if (
                queues
                    .Values.SelectMany(static all => all)
                    .Select(queue => Subscriptions.TryExplainFull(queue, reply))
                    .FirstOrDefault(static one => one is not null) is
                { } full
            )
            {
                throw full;
            }

            QueueFailures.ThrowUnlessOk(reply.Status, string.Join("', '", queues.Keys));
        }

        var published = MachineRequests.Published(firstUnpublished: moved.Next).Encode(renumbers ? moved.Encode() : []);
        _ = GroupCalls.ReplyOf(group, await groups.SendAsync(new(group, RequestKind.Command, published), stop).ConfigureAwait(false));
    }

    /// <summary>Returns the partitions of a queue. It creates a missing one.</summary>
    private async Task<QueueInfo[]> OpenAsync(string name, CancellationToken stop)
    {
        if (await homes.FindAsync(name, stop).ConfigureAwait(false) is not { } home)
        {
            var all = await homes.ListAllAsync(stop).ConfigureAwait(false);
            if (PartitionNames.Count(name, all.Select(static one => one.Name)) is > 1 and var count)
            {
                var partitions = await Task.WhenAll(PartitionNames.Of(name, count).Select(one => OpenAsync(one, stop)))
                    .ConfigureAwait(false);
                return [.. partitions.SelectMany(static one => one)];
            }

            var create = QueueCommand.CreateQueue(name, QueueOptions.Default) with { IsProvisional = true };
            var created = await groups.ExecuteAsync(create, stop).ConfigureAwait(false);
            QueueFailures.ThrowUnlessOk(created.Status, name);
            home = Protocol.Members.GroupInfo.First;
        }

        var answer = await groups.AskAsync(QueueQuery.Find(name).In(home), stop).ConfigureAwait(false);
        QueueFailures.ThrowUnlessOk(answer.Status, name);
        return answer.Queue is { } queue
            ? [queue with { Id = queue.Id with { Group = home } }]
            : throw new WetwareException($"queue '{name}' is gone");
    }
}
