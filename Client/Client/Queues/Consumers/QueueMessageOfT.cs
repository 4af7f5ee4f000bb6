namespace Wetware.Client;

/// <summary>A message that a handler processes, with its deserialized value.</summary>
public readonly struct QueueMessage<T>
{
    /// <summary>Constructs the first attempt of a value, with an empty payload, for the test of a handler.</summary>
    public QueueMessage(T value)
        : this(new QueueMessage(ReadOnlyMemory<byte>.Empty), value) { }

    /// <summary>Pairs a message with its value.</summary>
    public QueueMessage(QueueMessage message, T value) => (Message, Value) = (message, value);

    /// <summary>The value.</summary>
    public T Value { get; }

    /// <summary>Its message, which is valid until the handler returns.</summary>
    public QueueMessage Message { get; }

    /// <inheritdoc cref="QueueMessage.Headers"/>
    public IReadOnlyDictionary<string, string> Headers => Message.Headers;

    /// <inheritdoc cref="QueueMessage.Lease"/>
    public Lease Lease => Message.Lease;
}
