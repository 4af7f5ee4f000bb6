using System.Collections;

namespace Wetware.Client;

/// <summary>The messages for one call of an <see cref="IBatchHandler{T}"/>, by their offsets. No two are of one message group.</summary>
public sealed class MessageBatch<T> : IReadOnlyList<QueueMessage<T>>
{
    private readonly QueueMessage<T>[] _messages;
    private readonly Exception?[] _failures;

    /// <summary>Constructs a batch, such as for the test of a handler.</summary>
    public MessageBatch(IEnumerable<QueueMessage<T>> messages)
    {
        ArgumentNullException.ThrowIfNull(messages);
        _messages = [.. messages];
        _failures = new Exception?[_messages.Length];
    }

    /// <inheritdoc/>
    public int Count => _messages.Length;

    /// <summary>For each message, what <see cref="Fail"/> was given; null if it was not called.</summary>
    public IReadOnlyList<Exception?> Failures => _failures;

    /// <inheritdoc/>
    public QueueMessage<T> this[int index] => _messages[index];

    /// <summary>Treats one message as if a handler had thrown an exception for it alone. Safe for concurrent use.</summary>
    /// <exception cref="ArgumentException">The message is not of this batch.</exception>
    public void Fail(QueueMessage<T> message, Exception failure)
    {
        ArgumentNullException.ThrowIfNull(failure);
        var lease = message.Message.Current;
        var index = Array.FindIndex(_messages, own => own.Message.Current == lease);
        if (index < 0)
        {
            throw new ArgumentException("the message is not of this batch", nameof(message));
        }

        _failures[index] = failure;
    }

    /// <inheritdoc/>
    public IEnumerator<QueueMessage<T>> GetEnumerator() => ((IEnumerable<QueueMessage<T>>)_messages).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
