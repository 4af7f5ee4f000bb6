using System.Runtime.CompilerServices;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// The publishes that need more than one plain command: batches, those with an idempotency key, and those whose queue must be found again.
/// </summary>
internal static class Publishing
{
    /// <summary>Publishes several messages in one transaction.</summary>
    [AsyncMethodBuilder(typeof(PooledTaskBuilder))]
    public static async ValueTask SendBatchAsync(
        MessageQueue queue,
        IReadOnlyList<ReadOnlyMemory<byte>> payloads,
        Memory<PublishResult> results,
        PublishOptions options,
        CancellationToken cancellationToken
    )
    {
        PeerText.Require("a batch's number of messages", payloads.Count, ExceededLimit.Of(QueueLimits.OperationsMax));
        if (options.IdempotencyKey is not null)
        {
            var published = await SendOnceAsync(queue, payloads, options, !results.IsEmpty, cancellationToken).ConfigureAwait(false);
            published.Take(results.Length).ToArray().CopyTo(results);
            return;
        }

        if (payloads.Count == 0)
        {
            return;
        }

        var binding = await queue.BindAsync(cancellationToken).ConfigureAwait(false);
        var command = PooledCommand.Transact(payloads.Count);
        var id = binding.Id;
        for (var i = 0; i < payloads.Count; i++)
        {
            // Beside(id) directs all messages to the same placement group, even if a split moves the queue meanwhile. A caller that wants
            // no results would not notice a message that a queue at its limit has skipped. So each message is then marked as required, and
            // a skip fails the whole command.
            command.Add(QueueFailures.Publish(binding, payloads[i], options).Beside(id) with { IsRequired = results.IsEmpty });
        }

        if (options.Json?.Enums.Header is not null)
        {
            EnumHeader.MakeRoom(command.Operations);
        }

        await queue.SubmitAsync(binding, command, owner: null, results, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Whether a publish failed without any effect because the id of its queue is outdated.</summary>
    /// <param name="failure">The failure of the publish.</param>
    /// <param name="isCached">Whether the id came from the cache, so that the queue may have been deleted and created again.</param>
    public static bool IsStale(WetwareException failure, bool isCached) =>
        failure is IncarnationException || (isCached && failure.Reason == FailureReason.NotFound);

    /// <summary>Sends a publish that had no effect to the current place of its queue, or throws the reason for its refusal.</summary>
    /// <remarks>
    /// Queue "orders" has id 7 in group 1. After a split, group 1 refuses the publish, and the same command goes to group 2. After a
    /// restore from a backup, id 7 may be another queue. So "orders" is looked up by its name, and a copy of the command gets that id.
    /// </remarks>
    /// <param name="binding">The queue, as it was known when the command was filled.</param>
    /// <param name="command">The command.</param>
    /// <param name="refusal">The status of its reply; null if the binding is already known to be outdated.</param>
    /// <param name="isCached">Whether the binding came from the cache of opened queues.</param>
    /// <param name="stop">Stops waiting.</param>
    /// <returns>The command that has succeeded.</returns>
    public static async Task<PooledCommand> RedirectAsync(
        QueueBinding binding,
        PooledCommand command,
        QueueStatus? refusal,
        bool isCached,
        CancellationToken stop
    )
    {
        Invariant.Check(refusal != QueueStatus.Ok);
        var queue = binding.Queue;
        while (true)
        {
            if (refusal is null)
            {
                binding = await queue.BindAsync(stop).ConfigureAwait(false);
                command = command.CopyFor(binding.Id);
                isCached = false;
            }

            try
            {
                var status = refusal is { } refused
                    ? await binding.Commands.FollowAsync(command, refused, stop).ConfigureAwait(false)
                    : await binding.Commands.ExecuteAsync(command, stop).ConfigureAwait(false);
                if (status == QueueStatus.QueueMessagesFull && command.CopyReply() is var reply && Subscriptions.IsFull(reply))
                {
                    throw await Subscriptions.ExplainFullAsync(binding.Commands, [queue.Name], reply, stop).ConfigureAwait(false);
                }

                QueueFailures.ThrowUnlessOk(status, queue.Name, queue.Options);
                return command;
            }
            catch (WetwareException failure) when (IsStale(failure, isCached))
            {
                refusal = null;
            }
        }
    }

    /// <summary>Publishes one message with an idempotency key. Then it returns the payload's buffer, if there is one, to its pool.</summary>
    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    public static async ValueTask<PublishResult> SendOnceAsync(
        MessageQueue queue,
        ReadOnlyMemory<byte> payload,
        PooledBuffer? owner,
        PublishOptions options,
        CancellationToken stop
    )
    {
        var results = await SendOnceAsync(queue, [payload], options, hasResults: true, stop).ConfigureAwait(false);
        owner?.Return();
        return results[0];
    }

    private static ValueTask<IReadOnlyList<PublishResult>> SendOnceAsync(
        MessageQueue queue,
        IReadOnlyList<ReadOnlyMemory<byte>> payloads,
        PublishOptions options,
        bool hasResults,
        CancellationToken stop
    )
    {
        var transaction = new QueueTransaction(queue.Commands, queue.Group).WithIdempotencyKey(options.IdempotencyKey);
        if (hasResults)
        {
            transaction.AsPlainPublish(payloads.Count);
        }

        foreach (var payload in payloads)
        {
            transaction.Publish(queue, payload, options);
        }

        return transaction.CommitAsync(stop);
    }
}
