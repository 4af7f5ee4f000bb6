using System.Security.Cryptography;
using System.Text;
using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// The idempotency key of a request that manages a queue. One command of the request writes the idempotency record (its reply, and a note
/// from the caller), in the placement group (shard) that executes this command. Each method throws <see cref="KeyReusedException"/> if the
/// key belongs to another request.
/// </summary>
/// <param name="commands">Sends the commands.</param>
/// <param name="key">The idempotency key.</param>
/// <param name="findGroups">Returns the groups in which an earlier attempt can have written the record; null for only group 1.</param>
internal sealed class IdempotentRequest(PinnedCommands commands, Idempotency key, Func<Task<IEnumerable<GroupId>>>? findGroups)
{
    /// <summary>Looks up the reply and the note that an earlier attempt has recorded under the key; null if there is none.</summary>
    public async Task<QueueReply?> RecallAsync(CancellationToken stop)
    {
        foreach (var group in findGroups is null ? [GroupInfo.First] : await findGroups().ConfigureAwait(false))
        {
            if (await RecallAsync(commands, key, new() { Group = group }, stop).ConfigureAwait(false) is { } record)
            {
                return record;
            }
        }

        return null;
    }

    /// <summary>
    /// Executes a command that writes the record, unless another attempt has written it.
    /// </summary>
    /// <returns>
    /// The recorded reply with its note. The reply has no note if the command has failed, or if there was no room for the record.
    /// </returns>
    public async Task<QueueReply> ExecuteAsync(QueueCommand command, byte[] note, CancellationToken stop)
    {
        // A concurrent attempt may have finished first. Having seen its effect, this attempt may have chosen a command for another group,
        // where the record is not. So all groups are searched first.
        if (await RecallAsync(stop).ConfigureAwait(false) is { } earlier)
        {
            return earlier;
        }

        try
        {
            var keyed = command with { Idempotency = key with { Note = note } };
            var reply =
                command.Kind == CommandKind.CreateQueue && command.Group != GroupInfo.First
                    ? await commands.CreateAsync(keyed, QueuePlacement.In(command.Group), stop).ConfigureAwait(false)
                    : await commands.SenderOf(command.Group).ExecuteAsync(keyed, stop).ConfigureAwait(false);
            if (reply.Status == QueueStatus.Repeated)
            {
                return await RecallAsync(stop).ConfigureAwait(false) ?? reply;
            }

            return key.IsFinal(command.Kind, reply, ClusterLevel.Min) ? reply with { Note = note } : reply;
        }
        catch (WetwareException failure) when (failure.Reason == FailureReason.Exhausted)
        {
            return new() { Status = QueueStatus.Full };
        }
    }

    /// <summary>
    /// Writes the record in group 1 with a commit of its own, unless the record exists, and returns it.
    /// </summary>
    public async Task<QueueReply> RecordAsync(byte[] note, CancellationToken stop)
    {
        var empty = QueueCommand.Transact() with { Idempotency = key with { Note = note } };
        var reply = await RecallAsync(stop).ConfigureAwait(false) ?? await commands.ExecuteAsync(empty, stop).ConfigureAwait(false);
        QueueFailures.ThrowUnlessOk(reply.Status, "Idempotency-Key");
        return reply.IsReplayed ? reply : reply with { Note = note };
    }

    /// <summary>Returns a request for one named part of this one, with a derived key and its own record in group 1.</summary>
    public IdempotentRequest Part(string name) => new(commands, Derive(key, name), findGroups: null);

    /// <summary>
    /// Returns a sender that gives the n-th command a key derived from n, so that every attempt of the request gets the same replies.
    /// </summary>
    public IQueueCommands Steps(string name) => new KeyedSteps(commands, Derive(key, name));

    private static Idempotency Derive(Idempotency parent, string name) =>
        parent with
        {
            Key = SHA256.HashData([.. parent.Key.Span, .. Encoding.UTF8.GetBytes(name)]).AsMemory(0, Idempotency.HashBytes),
        };

    private static async Task<QueueReply?> RecallAsync(PinnedCommands commands, Idempotency key, QueueId place, CancellationToken stop) =>
        await commands.ExecuteAsync(IdempotentCommands.Recall(key, place), stop).ConfigureAwait(false) is { IsReplayed: true } first
            ? first
            : null;

    private sealed class KeyedSteps(PinnedCommands commands, Idempotency series) : IQueueCommands
    {
        private int _count;

        public async ValueTask<QueueReply> ExecuteAsync(QueueCommand command, CancellationToken cancellationToken = default)
        {
            var step = Derive(series, $"{_count++}");
            // The record is looked up first, because a node refuses the command itself once its queue is deleted.
            return await RecallAsync(commands, step, command.Queue, cancellationToken).ConfigureAwait(false)
                ?? await commands.ExecuteAsync(command with { Idempotency = step }, cancellationToken).ConfigureAwait(false);
        }
    }
}
