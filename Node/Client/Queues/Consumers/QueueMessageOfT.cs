namespace Wetware.Client;

/// <summary>A message that a handler processes, with its deserialized value.</summary>
public readonly struct QueueMessage<T>
{
    internal QueueMessage(QueueMessage message, T value) => (Message, Value) = (message, value);

    /// <summary>The value.</summary>
    public T Value { get; }

    /// <summary>Its message, which is valid until the handler returns.</summary>
    public QueueMessage Message { get; }

    /// <inheritdoc cref="QueueMessage.Lease"/>
    public Lease Lease => Message.Lease;
}
