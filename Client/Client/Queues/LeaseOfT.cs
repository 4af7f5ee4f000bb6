namespace Wetware.Client;

/// <summary>A leased message with its deserialized value.</summary>
public sealed class Lease<T> : IAsyncDisposable
{
    /// <summary>Pairs a lease with its value. A test takes the lease from a constructed <see cref="QueueMessage"/>.</summary>
    public Lease(Lease message, T value) => (Message, Value) = (message, value);

    /// <summary>The value.</summary>
    public T Value { get; }

    /// <summary>The lease of its message.</summary>
    public Lease Message { get; }

    /// <inheritdoc cref="Lease.Complete"/>
    public void Complete() => Message.Complete();

    /// <inheritdoc cref="Lease.AckAsync"/>
    public ValueTask AckAsync(CancellationToken cancellationToken = default) => Message.AckAsync(cancellationToken);

    /// <inheritdoc cref="Lease.AckPooledAsync"/>
    public ValueTask AckPooledAsync(CancellationToken cancellationToken = default) => Message.AckPooledAsync(cancellationToken);

    /// <inheritdoc cref="Lease.TryAckAsync"/>
    public ValueTask<bool> TryAckAsync(CancellationToken cancellationToken = default) => Message.TryAckAsync(cancellationToken);

    /// <inheritdoc cref="Lease.FailAsync"/>
    public ValueTask FailAsync(string error, TimeSpan delay = default, CancellationToken cancellationToken = default) =>
        Message.FailAsync(error, delay, cancellationToken);

    /// <inheritdoc cref="Lease.NackAsync"/>
    public ValueTask NackAsync(TimeSpan delay = default, CancellationToken cancellationToken = default) =>
        Message.NackAsync(delay, cancellationToken);

    /// <inheritdoc cref="Lease.RejectAsync"/>
    public ValueTask RejectAsync(string reason, CancellationToken cancellationToken = default) =>
        Message.RejectAsync(reason, cancellationToken);

    /// <inheritdoc cref="Lease.PostponeAsync"/>
    public ValueTask PostponeAsync(TimeSpan delay, CancellationToken cancellationToken = default) =>
        Message.PostponeAsync(delay, cancellationToken);

    /// <inheritdoc cref="Lease.DisposeAsync"/>
    public ValueTask DisposeAsync() => Message.DisposeAsync();
}
