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
    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    public static async ValueTask<PublishResult> SendAsync(
        MessageQueue queue,
        ReadOnlyMemory<byte> payload,
        PooledBuffer? owner,
        PublishOptions options,
        CancellationToken cancellationToken
    )
    {
        if (options.IdempotencyKey is not null)
        {
            return (await SendOnceAsync(queue, [payload], options, hasResults: true, cancellationToken).ConfigureAwait(false))[0];
        }

        // The publish itself confirms a handle from the cache, which saves a read.
        for (var isGuess = queue.IsUnconfirmed; ; isGuess = false)
        {
            var binding = isGuess ? queue.Binding : await queue.BindAsync(cancellationToken).ConfigureAwait(false);
            var command = PooledCommand.Of(QueueFailures.Publish(binding, payload, options), isStable: owner is not null);
            try
            {
                Require(await binding.Commands.ExecuteAsync(command, cancellationToken).ConfigureAwait(false), queue);
            }
            catch (WetwareException failure) when (failure is IncarnationException || (isGuess && failure.Reason == FailureReason.NotFound))
            {
                // The command had no effect.
                continue;
            }

            queue.Confirm();
            var result = PublishResult.Of(command.Outcomes[0]);
            command.Return();
            owner?.Return();
            return result;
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

        while (payloads.Count > 0)
        {
            var binding = await queue.BindAsync(cancellationToken).ConfigureAwait(false);
            var (command, id) = (PooledCommand.Transact(payloads.Count), binding.Id);
            for (var i = 0; i < payloads.Count; i++)
            {
                // A split must not separate them. Without results, the caller would not notice one that is left out.
                command.Operations.Add(
                    QueueFailures.Publish(binding, payloads[i], options).Beside(id) with
                    {
                        IsRequired = results.IsEmpty,
                    }
                );
            }

            try
            {
                Require(await binding.Commands.ExecuteAsync(command, cancellationToken).ConfigureAwait(false), queue);
            }
            catch (IncarnationException)
            {
                // The command had no effect.
                continue;
            }

            if (results.IsEmpty && command.Outcomes[^1].Outcome == OperationOutcome.LimitReached)
            {
                throw QueueFailures.LeftOut(queue.Name);
            }

            for (var i = 0; !results.IsEmpty && i < payloads.Count; i++)
            {
                results.Span[i] = PublishResult.Of(command.Outcomes[i]);
            }

            command.Return();
            return;
        }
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
