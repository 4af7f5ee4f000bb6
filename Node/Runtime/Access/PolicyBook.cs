using System.Buffers;
using System.Text;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Access;

/// <summary>
/// The policy of the cluster: it is stored as the last message of a reserved replicated queue, which no client consumes. Safe for
/// concurrent use.
/// </summary>
/// <param name="commands">Carries out commands, exactly once each.</param>
/// <param name="read">
/// Answers an encoded query: linearizably if its second argument is true, otherwise from the current state of this node's replica.
/// </param>
internal sealed class PolicyBook(IQueueCommands commands, Func<ReadOnlyMemory<byte>, bool, Task<byte[]>> read)
{
    /// <summary>The name of the reserved queue.</summary>
    public const string Queue = "ww/policy";

    /// <summary>How long the previous policy is leased while the new one replaces it.</summary>
    private const int LeaseMilliseconds = 5_000;

    /// <summary>Replaces the policy.</summary>
    /// <param name="text">The new policy; empty for none.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="WetwareException">There is no majority, or the queue is full.</exception>
    public async Task<StoredPolicy> SetAsync(string text, CancellationToken cancellationToken)
    {
        var queue = (await DoAsync(QueueCommand.CreateQueue(Queue, default), cancellationToken).ConfigureAwait(false)).Queue;
        var old = await DoAsync(QueueCommand.Lease(queue, QueueLimits.LeaseCountMax, LeaseMilliseconds), cancellationToken)
            .ConfigureAwait(false);
        var stored = await DoAsync(
                QueueCommand.Transact([
                    QueueOperation.Enqueue(queue, Encoding.UTF8.GetBytes(text)),
                    .. old.Messages.Select(message => QueueOperation.Ack(queue, message.Token)),
                ]),
                cancellationToken
            )
            .ConfigureAwait(false);
        return new(text, stored.Outcomes[0].Offset + 1);
    }

    /// <summary>Returns the newest policy at or after an offset in the queue, and the offset after that policy.</summary>
    /// <param name="from">The first offset to read: 0, or the offset that the previous call returned.</param>
    /// <param name="isLinear">Whether to ask the leader for the latest state first.</param>
    /// <returns>A null text and the unchanged offset if there is no such policy.</returns>
    public async Task<(string? Text, ulong Next)> ReadAsync(ulong from, bool isLinear)
    {
        var found = await AskAsync(QueueQuery.Find(Queue), isLinear).ConfigureAwait(false);
        if (found.Queue is not { } queue)
        {
            return (null, from);
        }

        var entries = (await AskAsync(QueueQuery.Scan(queue.Id, from, QueueLimits.ScanCountMax), false).ConfigureAwait(false)).Entries;
        Invariant.Check(entries.All(entry => entry.Offset >= from));
        return entries.Count > 0 ? (Encoding.UTF8.GetString(entries[^1].Payload.Span), entries[^1].Offset + 1) : (null, from);
    }

    private async Task<QueueReply> DoAsync(QueueCommand command, CancellationToken cancellationToken)
    {
        var reply = await commands.ExecuteAsync(command, cancellationToken).ConfigureAwait(false);
        return reply.Status == QueueStatus.Ok ? reply : throw new WetwareException($"the policy was not stored: {reply.Status}");
    }

    private async Task<QueueAnswer> AskAsync(QueueQuery query, bool isLinear)
    {
        var bytes = new ArrayBufferWriter<byte>();
        QueueCodec.Encode(query, bytes);
        return QueueCodec.DecodeAnswer(await read(bytes.WrittenMemory, isLinear).ConfigureAwait(false));
    }
}
