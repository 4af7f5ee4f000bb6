using System.Runtime.CompilerServices;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol;
using Wetware.Protocol.Machines;

namespace Wetware.Client;

/// <summary>A replicated state machine with typed commands. Safe for concurrent use.</summary>
public sealed class RemoteMachine<TCommand, TQuery, TReply> : IRemoteMachine<TCommand, TQuery, TReply>
{
    private readonly RemoteMachine _machine;
    private readonly MachineContract<TCommand, TQuery, TReply> _contract;

    internal RemoteMachine(RemoteMachine machine, MachineContract<TCommand, TQuery, TReply> contract) =>
        (_machine, _contract) = (machine, contract);

    /// <inheritdoc/>
    public Task<TReply> ExecuteAsync(TCommand command, CancellationToken cancellationToken = default) =>
        ExecutePooledAsync(command, cancellationToken).AsTask();

    /// <inheritdoc/>
    [OverloadResolutionPriority(2)]
    public Task<TResult> ExecuteAsync<TResult>(IReturns<TResult> command, CancellationToken cancellationToken = default) =>
        ExecutePooledAsync(command, cancellationToken).AsTask();

    /// <inheritdoc/>
    public ValueTask<TReply> ExecutePooledAsync(TCommand command, CancellationToken cancellationToken = default) =>
        CommandAsync(command, idempotencyKey: null, _contract.Replies, cancellationToken);

    /// <inheritdoc/>
    [OverloadResolutionPriority(2)]
    public ValueTask<TResult> ExecutePooledAsync<TResult>(IReturns<TResult> command, CancellationToken cancellationToken = default) =>
        CommandAsync(DeclaredReplies.Request<TCommand>(command), idempotencyKey: null, ReaderOf<TResult>(), cancellationToken);

    /// <inheritdoc/>
    [OverloadResolutionPriority(-1)]
    public Task<TReply> ExecuteAsync(TCommand command, string? idempotencyKey, CancellationToken cancellationToken = default) =>
        ExecutePooledAsync(command, idempotencyKey, cancellationToken).AsTask();

    /// <inheritdoc/>
    [OverloadResolutionPriority(1)]
    public Task<TResult> ExecuteAsync<TResult>(
        IReturns<TResult> command,
        string? idempotencyKey,
        CancellationToken cancellationToken = default
    ) => ExecutePooledAsync(command, idempotencyKey, cancellationToken).AsTask();

    /// <inheritdoc/>
    [OverloadResolutionPriority(-1)]
    public ValueTask<TReply> ExecutePooledAsync(TCommand command, string? idempotencyKey, CancellationToken cancellationToken = default) =>
        CommandAsync(command, idempotencyKey, _contract.Replies, cancellationToken);

    /// <inheritdoc/>
    [OverloadResolutionPriority(1)]
    public ValueTask<TResult> ExecutePooledAsync<TResult>(
        IReturns<TResult> command,
        string? idempotencyKey,
        CancellationToken cancellationToken = default
    ) => CommandAsync(DeclaredReplies.Request<TCommand>(command), idempotencyKey, ReaderOf<TResult>(), cancellationToken);

    /// <inheritdoc/>
    public Task<TReply> QueryAsync(TQuery query, CancellationToken cancellationToken = default) =>
        QueryPooledAsync(query, cancellationToken).AsTask();

    /// <inheritdoc/>
    [OverloadResolutionPriority(2)]
    public Task<TResult> QueryAsync<TResult>(IReturns<TResult> query, CancellationToken cancellationToken = default) =>
        QueryPooledAsync(query, cancellationToken).AsTask();

    /// <inheritdoc/>
    public ValueTask<TReply> QueryPooledAsync(TQuery query, CancellationToken cancellationToken = default) =>
        AskAsync(query, isStale: false, _contract.Replies, cancellationToken);

    /// <inheritdoc/>
    [OverloadResolutionPriority(2)]
    public ValueTask<TResult> QueryPooledAsync<TResult>(IReturns<TResult> query, CancellationToken cancellationToken = default) =>
        AskAsync(DeclaredReplies.Request<TQuery>(query), isStale: false, ReaderOf<TResult>(), cancellationToken);

    /// <inheritdoc/>
    public Task<TReply> QueryStaleAsync(TQuery query, CancellationToken cancellationToken = default) =>
        QueryStalePooledAsync(query, cancellationToken).AsTask();

    /// <inheritdoc/>
    [OverloadResolutionPriority(2)]
    public Task<TResult> QueryStaleAsync<TResult>(IReturns<TResult> query, CancellationToken cancellationToken = default) =>
        QueryStalePooledAsync(query, cancellationToken).AsTask();

    /// <inheritdoc/>
    public ValueTask<TReply> QueryStalePooledAsync(TQuery query, CancellationToken cancellationToken = default) =>
        AskAsync(query, isStale: true, _contract.Replies, cancellationToken);

    /// <inheritdoc/>
    [OverloadResolutionPriority(2)]
    public ValueTask<TResult> QueryStalePooledAsync<TResult>(IReturns<TResult> query, CancellationToken cancellationToken = default) =>
        AskAsync(DeclaredReplies.Request<TQuery>(query), isStale: true, ReaderOf<TResult>(), cancellationToken);

    private static MachineCall Encode<T>(MachineRequestKind kind, IPayloadSerializer<T> serializer, T value)
    {
        var call = MachineCall.Of(new(kind));
        call.Write(serializer, value);
        PeerText.Require(call.IsIdempotent ? "a query" : "a command", call.Body.Length, ExceededLimit.Of(MachineLimits.CommandBytesMax));
        return call;
    }

    private IPayloadSerializer<TResult>? ReaderOf<TResult>() =>
        typeof(TResult).IsAssignableTo(typeof(TReply))
            ? (_contract.Replies as IReplySerializer)?.ForReply<TResult>()
            : throw new InvalidOperationException($"the declared reply {typeof(TResult).Name} is not a {typeof(TReply).Name}");

    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    private async ValueTask<TResult> CommandAsync<TResult>(
        TCommand command,
        string? idempotencyKey,
        IPayloadSerializer<TResult>? reader,
        CancellationToken stop
    )
    {
        var call = Encode(MachineRequestKind.Execute, _contract.Commands, command);
        call.Tag = RemoteMachine.TagOf(_contract.VersionOf(command), idempotencyKey) with
        {
            IsTyped = TypedPayloads.JsonOf(_contract.Commands) is not null,
        };
        stop.ThrowIfCancellationRequested();
        var status = await _machine.SendAsync(call, isStale: false, stop).ConfigureAwait(false);
        try
        {
            return Read(call, status, reader);
        }
        catch (FormatException failure) when (TypedPayloads.JsonOf(_contract.Replies) is not null)
        {
            throw new FormatException($"the command took effect, but its reply cannot be read: {failure.Message}", failure);
        }
    }

    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    private async ValueTask<TResult> AskAsync<TResult>(
        TQuery query,
        bool isStale,
        IPayloadSerializer<TResult>? reader,
        CancellationToken stop
    )
    {
        var call = Encode(MachineRequestKind.Query, _contract.Queries, query);
        return Read(call, await _machine.SendAsync(call, isStale, stop).ConfigureAwait(false), reader);
    }

    private TResult Read<TResult>(MachineCall call, MachineStatus status, IPayloadSerializer<TResult>? reader)
    {
        var reply = TypedPayloads.JsonOf(_contract.Replies) is null ? _machine.ReplyOf(call, status) : _machine.WholeReplyOf(call, status);
        var result = reader is null
            ? DeclaredReplies.Cast<TReply, TResult>(_contract.Replies.Deserialize(reply))
            : reader.Deserialize(reply);
        call.Return();
        return result;
    }
}
