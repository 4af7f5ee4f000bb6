using System.Buffers;
using System.Runtime.CompilerServices;

namespace Wetware.Client;

/// <summary>A replicated queue of values. Safe for concurrent use.</summary>
public sealed class MessageQueue<T>
{
    private readonly IPayloadSerializer<T> _serializer;

    internal MessageQueue(MessageQueue messages, IPayloadSerializer<T> serializer) => (Messages, _serializer) = (messages, serializer);

    /// <summary>The queue with the values' payloads.</summary>
    public MessageQueue Messages { get; }

    /// <summary>Publishes a value.</summary>
    /// <inheritdoc cref="MessageQueue.PublishAsync"/>
    public ValueTask<PublishResult> PublishAsync(
        T value,
        PublishOptions options = default,
        CancellationToken cancellationToken = default
    ) => Messages.PublishAsync(Serialize(value), options, cancellationToken);

    /// <summary>Leases values, one after another.</summary>
    /// <inheritdoc cref="MessageQueue.ConsumeAsync"/>
    /// <exception cref="FormatException">A payload is not a valid value. Its message was returned, and the attempt counts.</exception>
    public async IAsyncEnumerable<Lease<T>> ConsumeAsync(
        ConsumeOptions? options = null,
        [EnumeratorCancellation] CancellationToken cancellationToken = default
    )
    {
        await foreach (var lease in Messages.ConsumeAsync(options, cancellationToken).ConfigureAwait(false))
        {
            yield return await ReadAsync(lease).ConfigureAwait(false);
        }
    }

    internal ReadOnlyMemory<byte> Serialize(T value)
    {
        var payload = new ArrayBufferWriter<byte>();
        _serializer.Serialize(value, payload);
        return payload.WrittenMemory;
    }

    private async ValueTask<Lease<T>> ReadAsync(Lease lease)
    {
        try
        {
            return new Lease<T>(lease, _serializer.Deserialize(lease.Payload.Span));
        }
        catch
        {
            await lease.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }
}
