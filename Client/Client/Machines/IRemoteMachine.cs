namespace Wetware.Client;

/// <summary>
/// The operations of a <see cref="RemoteMachine"/> that application code uses, as an interface that tests can mock. It takes no spans,
/// which mocking libraries cannot pass.
/// </summary>
public interface IRemoteMachine
{
    /// <inheritdoc cref="RemoteMachine.ExecuteAsync(ReadOnlySpan{byte}, string, CancellationToken)"/>
    Task<byte[]> ExecuteAsync(ReadOnlyMemory<byte> command, string? idempotencyKey = null, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="RemoteMachine.QueryAsync"/>
    Task<byte[]> QueryAsync(ReadOnlyMemory<byte> query, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="RemoteMachine.QueryStaleAsync"/>
    Task<byte[]> QueryStaleAsync(ReadOnlyMemory<byte> query, CancellationToken cancellationToken = default);
}
