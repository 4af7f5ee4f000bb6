using System.Security.Cryptography;
using System.Text;
using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// The idempotency key of a request that manages a queue. Its record is in the first group, with the names, because it must outlive the
/// queue. Needs cluster level 6. Each method throws <see cref="KeyReusedException"/> if the key belongs to another request.
/// </summary>
internal sealed class IdempotentRequest(PinnedCommands commands, Idempotency key)
{
    /// <summary>The recorded reply with its note; null if there is none.</summary>
    public Task<QueueReply?> RecallAsync(CancellationToken stop) => RecallAsync(commands, key, default, stop);

    /// <summary>Executes a command that writes the record, and returns that. An earlier attempt may have written it.</summary>
    /// <returns>Null if the command is for another group, has failed, or has no room for its record.</returns>
    public async Task<QueueReply?> TryExecuteAsync(QueueCommand command, byte[] note, CancellationToken stop)
    {
        if (command.Group != GroupInfo.First)
        {
            return null;
        }

        try
        {
            // It does not follow a queue that has moved, because the record would go with it.
            var keyed = command with { Idempotency = key with { Note = note } };
            var reply = await commands.SenderOf(command.Group).ExecuteAsync(keyed, stop).ConfigureAwait(false);
            if (reply.Status == QueueStatus.Repeated)
            {
                return await RecallAsync(stop).ConfigureAwait(false);
            }

            return key.IsFinal(command.Kind, reply, ClusterLevel.Sixth) ? reply with { Note = note } : null;
        }
        catch (WetwareException failure) when (failure.Reason == FailureReason.Exhausted)
        {
            return null;
        }
    }

    /// <summary>Writes the record with a commit of its own, unless it exists, and returns it.</summary>
    public async Task<QueueReply> RecordAsync(byte[] note, CancellationToken stop)
    {
        var empty = QueueCommand.Transact() with { Idempotency = key with { Note = note } };
        var reply = await commands.ExecuteAsync(empty, stop).ConfigureAwait(false);
        QueueFailures.ThrowUnlessOk(reply.Status, "Idempotency-Key");
        return reply.IsReplayed ? reply : reply with { Note = note };
    }

    /// <summary>Another record of this request.</summary>
    public IdempotentRequest Part(string name) => new(commands, Derive(key, name));

    /// <summary>Gives each of a series of commands a key, so that every attempt gets the same replies. A repeat must be harmless.</summary>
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
            try
            {
                // A node refuses the command itself once its queue is deleted.
                return await RecallAsync(commands, step, command.Queue, cancellationToken).ConfigureAwait(false)
                    ?? await commands.ExecuteAsync(command with { Idempotency = step }, cancellationToken).ConfigureAwait(false);
            }
            catch (WetwareException failure) when (failure.Reason == FailureReason.Unsupported)
            {
                // The level has not reached its placement group yet.
                return await commands.ExecuteAsync(command, cancellationToken).ConfigureAwait(false);
            }
        }
    }
}
