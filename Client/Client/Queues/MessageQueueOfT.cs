using System.Buffers;
using System.Runtime.CompilerServices;
using Wetware.Core;
using Wetware.Protocol;

namespace Wetware.Client;

/// <summary>A replicated queue of values. Safe for concurrent use.</summary>
public sealed class MessageQueue<T> : IMessageQueue<T>
{
    private readonly IPayloadSerializer<T> _serializer;

    internal MessageQueue(MessageQueue messages, IPayloadSerializer<T> serializer)
    {
        Messages = messages;
        _serializer = serializer;
        Json = TypedPayloads.JsonOf(serializer);
    }

    /// <summary>The underlying untyped queue, which holds the serialized values.</summary>
    public MessageQueue Messages { get; }

    /// <inheritdoc cref="PublishOptions.Json"/>
    internal Serialization.Messages.MessageJson? Json { get; }

    /// <summary>Publishes a value.</summary>
    /// <inheritdoc cref="MessageQueue.PublishAsync(ReadOnlyMemory{byte}, PublishOptions, CancellationToken)"/>
    public ValueTask<PublishResult> PublishAsync(
        T value,
        PublishOptions options = default,
        CancellationToken cancellationToken = default
    ) => PublishPooledAsync(value, options, cancellationToken).Preserve();

    /// <summary>Publishes a value without an allocation. Await the result once, and do not use it again.</summary>
    /// <inheritdoc cref="PublishAsync" path="/param|/exception"/>
    public ValueTask<PublishResult> PublishPooledAsync(
        T value,
        PublishOptions options = default,
        CancellationToken cancellationToken = default
    )
    {
        var payload = PooledBuffer.Rent();
        _serializer.Serialize(value, payload);
        return Messages.SendAsync(payload.Written, payload, options with { Json = Json }, cancellationToken);
    }

    /// <summary>Publishes several values in their order, with one command. Either all are published or none.</summary>
    /// <inheritdoc cref="MessageQueue.PublishBatchAsync" path="/param|/exception"/>
    public ValueTask PublishBatchAsync(
        IReadOnlyList<T> values,
        Memory<PublishResult> results = default,
        PublishOptions options = default,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(values);
        return Messages.PublishBatchAsync([.. values.Select(Serialize)], results, options with { Json = Json }, cancellationToken);
    }

    /// <inheritdoc cref="IMessageQueue{T}.CancelAsync" path="/summary|/param|/returns|/exception"/>
    public Task<bool> CancelAsync(
        PublishResult published,
        PublishOptions options = default,
        CancellationToken cancellationToken = default
    ) => Verdicts.CancelAsync([Messages], published, cancellationToken);

    /// <summary>Calls a handler for each value. A payload that is not a valid value fails as if the handler had thrown.</summary>
    /// <inheritdoc cref="MessageQueue.ProcessAsync"/>
    public Task ProcessAsync(
        Func<QueueMessage<T>, CancellationToken, ValueTask> handler,
        HandlerOptions? options = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(handler);
        return Messages.ProcessAsync(
            (message, stop) => handler(new(message, TypedPayloads.Read(_serializer, message.Current)), stop),
            options,
            cancellationToken
        );
    }

    /// <summary>
    /// Leases values, one after another. A message whose payload is not a valid value is nacked with a backoff, and reported to <see
    /// cref="ConsumeOptions.OnError"/>.
    /// </summary>
    /// <inheritdoc cref="MessageQueue.ConsumeAsync"/>
    public IAsyncEnumerable<Lease<T>> ConsumeAsync(ConsumeOptions? options = null, CancellationToken cancellationToken = default) =>
        ConsumeFromAsync(Messages, options, cancellationToken);

    /// <summary>Leases and deserializes the values of this queue, or of the partitioned queue that it belongs to.</summary>
    internal async IAsyncEnumerable<Lease<T>> ConsumeFromAsync(
        IMessageQueue source,
        ConsumeOptions? options,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        await foreach (var lease in source.ConsumeAsync(options, cancellationToken).ConfigureAwait(false))
        {
            T value;
            try
            {
                value = TypedPayloads.Read(_serializer, lease);
            }
            catch (Exception failure)
            {
                await SkipAsync(lease, failure, options, cancellationToken).ConfigureAwait(false);
                continue;
            }

            yield return new Lease<T>(lease, value);
        }
    }

    internal ReadOnlyMemory<byte> Serialize(T value)
    {
        var payload = new ArrayBufferWriter<byte>();
        _serializer.Serialize(value, payload);
        return payload.WrittenMemory;
    }

    private static async Task SkipAsync(Lease lease, Exception failure, ConsumeOptions? options, CancellationToken cancellationToken)
    {
        var error = ConsumerErrors.Describe(failure);
        await using (lease.ConfigureAwait(false))
        {
            try
            {
                await lease.FailAsync(error, HandlerOptions.Default.DelayAfter(lease.Attempts), cancellationToken).ConfigureAwait(false);
            }
            catch (WetwareException unsettled) when (unsettled.Reason == FailureReason.Conflict || Outages.IsOutage(unsettled))
            {
                // Ignore the failed nack: the lease is already lost, or will expire by itself.
            }
        }

        ConsumerErrors.Report(options?.OnError, lease.Owner, new MessageException(lease, FailureReason.Invalid, error, failure));
    }
}
