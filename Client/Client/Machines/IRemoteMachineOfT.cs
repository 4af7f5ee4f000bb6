using System.Runtime.CompilerServices;

namespace Wetware.Client;

/// <summary>
/// A replicated state machine with typed commands. A test fake only needs to implement the three abstract methods; the other methods call
/// these.
/// </summary>
public interface IRemoteMachine<TCommand, TQuery, TReply>
{
    /// <summary>Executes a command exactly once, even if an answer is lost or the leader changes.</summary>
    /// <inheritdoc cref="RemoteMachine.ExecuteAsync(ReadOnlySpan{byte}, CancellationToken)" path="/exception"/>
    Task<TReply> ExecuteAsync(TCommand command, CancellationToken cancellationToken = default) =>
        ExecuteAsync(command, idempotencyKey: null, cancellationToken);

    /// <inheritdoc cref="ExecuteAsync(TCommand, CancellationToken)"/>
    [OverloadResolutionPriority(2)]
    async Task<TResult> ExecuteAsync<TResult>(IReturns<TResult> command, CancellationToken cancellationToken = default) =>
        DeclaredReplies.Cast<TReply, TResult>(
            await ExecuteAsync(DeclaredReplies.Request<TCommand>(command), cancellationToken).ConfigureAwait(false)
        );

    /// <inheritdoc cref="ExecuteAsync(TCommand, CancellationToken)"/>
    /// <remarks>It allocates no task. Await the result once, and do not use it again.</remarks>
    ValueTask<TReply> ExecutePooledAsync(TCommand command, CancellationToken cancellationToken = default) =>
        new(ExecuteAsync(command, cancellationToken));

    /// <inheritdoc cref="ExecuteAsync(TCommand, CancellationToken)"/>
    /// <remarks>It allocates no task. Await the result once, and do not use it again.</remarks>
    [OverloadResolutionPriority(2)]
    ValueTask<TResult> ExecutePooledAsync<TResult>(IReturns<TResult> command, CancellationToken cancellationToken = default) =>
        new(ExecuteAsync(command, cancellationToken));

    /// <summary>
    /// Executes a command once for its idempotency key. A repeat from any client gets the first result, until the key expires.
    /// </summary>
    /// <inheritdoc cref="RemoteMachine.ExecuteAsync(ReadOnlySpan{byte}, string, CancellationToken)" path="/exception"/>
    [OverloadResolutionPriority(-1)]
    Task<TReply> ExecuteAsync(TCommand command, string? idempotencyKey, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="ExecuteAsync(TCommand, string, CancellationToken)"/>
    [OverloadResolutionPriority(1)]
    async Task<TResult> ExecuteAsync<TResult>(
        IReturns<TResult> command,
        string? idempotencyKey,
        CancellationToken cancellationToken = default
    ) =>
        DeclaredReplies.Cast<TReply, TResult>(
            await ExecuteAsync(DeclaredReplies.Request<TCommand>(command), idempotencyKey, cancellationToken).ConfigureAwait(false)
        );

    /// <inheritdoc cref="ExecuteAsync(TCommand, string, CancellationToken)"/>
    /// <remarks>It allocates no task. Await the result once, and do not use it again.</remarks>
    [OverloadResolutionPriority(-1)]
    ValueTask<TReply> ExecutePooledAsync(TCommand command, string? idempotencyKey, CancellationToken cancellationToken = default) =>
        new(ExecuteAsync(command, idempotencyKey, cancellationToken));

    /// <inheritdoc cref="ExecuteAsync(TCommand, string, CancellationToken)"/>
    /// <remarks>It allocates no task. Await the result once, and do not use it again.</remarks>
    [OverloadResolutionPriority(1)]
    ValueTask<TResult> ExecutePooledAsync<TResult>(
        IReturns<TResult> command,
        string? idempotencyKey,
        CancellationToken cancellationToken = default
    ) => new(ExecuteAsync(command, idempotencyKey, cancellationToken));

    /// <summary>Answers a query linearizably: the state includes every command that completed before the call.</summary>
    /// <inheritdoc cref="RemoteMachine.QueryAsync" path="/exception"/>
    Task<TReply> QueryAsync(TQuery query, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="QueryAsync(TQuery, CancellationToken)"/>
    [OverloadResolutionPriority(2)]
    async Task<TResult> QueryAsync<TResult>(IReturns<TResult> query, CancellationToken cancellationToken = default) =>
        DeclaredReplies.Cast<TReply, TResult>(
            await QueryAsync(DeclaredReplies.Request<TQuery>(query), cancellationToken).ConfigureAwait(false)
        );

    /// <inheritdoc cref="QueryAsync(TQuery, CancellationToken)"/>
    /// <remarks>It allocates no task. Await the result once, and do not use it again.</remarks>
    ValueTask<TReply> QueryPooledAsync(TQuery query, CancellationToken cancellationToken = default) =>
        new(QueryAsync(query, cancellationToken));

    /// <inheritdoc cref="QueryAsync(TQuery, CancellationToken)"/>
    /// <remarks>It allocates no task. Await the result once, and do not use it again.</remarks>
    [OverloadResolutionPriority(2)]
    ValueTask<TResult> QueryPooledAsync<TResult>(IReturns<TResult> query, CancellationToken cancellationToken = default) =>
        new(QueryAsync(query, cancellationToken));

    /// <summary>Answers a query from the state of one replica, which may be out of date. It needs no quorum.</summary>
    /// <inheritdoc cref="RemoteMachine.QueryStaleAsync" path="/exception"/>
    Task<TReply> QueryStaleAsync(TQuery query, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="QueryStaleAsync(TQuery, CancellationToken)"/>
    [OverloadResolutionPriority(2)]
    async Task<TResult> QueryStaleAsync<TResult>(IReturns<TResult> query, CancellationToken cancellationToken = default) =>
        DeclaredReplies.Cast<TReply, TResult>(
            await QueryStaleAsync(DeclaredReplies.Request<TQuery>(query), cancellationToken).ConfigureAwait(false)
        );

    /// <inheritdoc cref="QueryStaleAsync(TQuery, CancellationToken)"/>
    /// <remarks>It allocates no task. Await the result once, and do not use it again.</remarks>
    ValueTask<TReply> QueryStalePooledAsync(TQuery query, CancellationToken cancellationToken = default) =>
        new(QueryStaleAsync(query, cancellationToken));

    /// <inheritdoc cref="QueryStaleAsync(TQuery, CancellationToken)"/>
    /// <remarks>It allocates no task. Await the result once, and do not use it again.</remarks>
    [OverloadResolutionPriority(2)]
    ValueTask<TResult> QueryStalePooledAsync<TResult>(IReturns<TResult> query, CancellationToken cancellationToken = default) =>
        new(QueryStaleAsync(query, cancellationToken));
}
