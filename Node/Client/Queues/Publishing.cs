using System.Runtime.CompilerServices;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>Publishes messages with pooled commands. If the cluster was restored meanwhile, it finds the queue again.</summary>
internal static class Publishing
{
    /// <summary>Publishes one message.</summary>
    /// <param name="queue">The queue.</param>
    /// <param name="payload">The payload.</param>
    /// <param name="owner">The buffer with the payload, whose ownership passes; null if the payload is the caller's.</param>
    /// <param name="options">The options of the message.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public static ValueTask<PublishResult> SendAsync(
        MessageQueue queue,
        ReadOnlyMemory<byte> payload,
        PooledBuffer? owner,
        in PublishOptions options,
        CancellationToken cancellationToken
    )
    {
        if (options.IdempotencyKey is not null)
        {
            return SendOnceAsync(queue, payload, options, cancellationToken);
        }

        try
        {
            var binding = queue.Binding;
            var command = PooledCommand.Of(QueueFailures.Publish(binding, payload, options), isStable: owner is not null);
            return SendAsync(binding, command, owner, results: default, cancellationToken);
        }
        catch (Exception invalid) when (invalid is WetwareException or ArgumentException)
        {
            return ValueTask.FromException<PublishResult>(invalid);
        }
    }

    /// <summary>Publishes several messages in one transaction.</summary>
    [AsyncMethodBuilder(typeof(PooledTaskBuilder))]
    public static async ValueTask SendAsync(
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
            // Beside gives all messages the same shard, even if a split moves the queue meanwhile. A caller that wants no results would not
            // notice a skipped message, so each message is then marked as required.
            command.Add(QueueFailures.Publish(binding, payloads[i], options).Beside(id) with { IsRequired = results.IsEmpty });
        }

        var last = await SendAsync(binding, command, owner: null, results, cancellationToken).ConfigureAwait(false);
        if (results.IsEmpty && last.Outcome == PublishOutcome.LimitReached)
        {
            throw QueueFailures.LeftOut(queue.Name);
        }
    }

    /// <summary>Submits a transaction of messages. Then returns the command and the payload's buffer to their pools.</summary>
    /// <returns>The result of the last message.</returns>
    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    private static async ValueTask<PublishResult> SendAsync(
        QueueBinding binding,
        PooledCommand command,
        PooledBuffer? owner,
        Memory<PublishResult> results,
        CancellationToken cancellationToken
    )
    {
        var queue = binding.Queue;
        // Try a cached handle without looking it up first: the publish itself confirms it, which saves a read.
        for (var isGuess = queue.IsUnconfirmed; ; isGuess = false)
        {
            if (!isGuess && await queue.BindAsync(cancellationToken).ConfigureAwait(false) is var current && current != binding)
            {
                binding = current;
                command = command.CopyFor(binding.Id);
            }

            try
            {
                var status = await binding.Commands.SenderOf(command.Group).ExecuteAsync(command, cancellationToken).ConfigureAwait(false);
                Require(await binding.Commands.FollowAsync(command, status, cancellationToken).ConfigureAwait(false), queue);
                break;
            }
            catch (WetwareException failure) when (failure is IncarnationException || (isGuess && failure.Reason == FailureReason.NotFound))
            {
                // The command had no effect.
                command = command.CopyFor(binding.Id);
            }
        }

        queue.Confirm();
        for (var i = 0; !results.IsEmpty && i < command.Outcomes.Length; i++)
        {
            results.Span[i] = PublishResult.Of(command.Outcomes[i]);
        }

        var last = PublishResult.Of(command.Outcomes[^1]);
        command.Return();
        owner?.Return();
        return last;
    }

    private static async ValueTask<PublishResult> SendOnceAsync(
        MessageQueue queue,
        ReadOnlyMemory<byte> payload,
        PublishOptions options,
        CancellationToken stop
    ) => (await SendOnceAsync(queue, [payload], options, hasResults: true, stop).ConfigureAwait(false))[0];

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
            transaction.AsPlainPublish();
        }

        foreach (var payload in payloads)
        {
            transaction.Publish(queue, payload, options);
        }

        return transaction.CommitAsync(stop);
    }

    private static void Require(QueueStatus status, MessageQueue queue) => QueueFailures.ThrowUnlessOk(status, queue.Name, queue.Options);
}
