using System.Buffers;
using System.Runtime.CompilerServices;

namespace Wetware.Client;

/// <summary>A replicated state machine with typed commands. Safe for concurrent use.</summary>
public sealed class RemoteMachine<TCommand, TQuery, TReply>
{
    private readonly RemoteMachine _machine;
    private readonly MachineContract<TCommand, TQuery, TReply> _contract;

    internal RemoteMachine(RemoteMachine machine, MachineContract<TCommand, TQuery, TReply> contract) =>
        (_machine, _contract) = (machine, contract);

    /// <inheritdoc cref="RemoteMachine.ExecuteAsync(ReadOnlySpan{byte}, CancellationToken)"/>
    public Task<TReply> ExecuteAsync(TCommand command, CancellationToken cancellationToken = default) =>
        ExecuteAsync(command, idempotencyKey: null, cancellationToken);

    /// <inheritdoc cref="RemoteMachine.ExecuteAsync(ReadOnlySpan{byte}, string, CancellationToken)"/>
    [OverloadResolutionPriority(-1)]
    public async Task<TReply> ExecuteAsync(TCommand command, string? idempotencyKey, CancellationToken cancellationToken = default)
    {
        var reply = _machine.ExecuteAsync(
            Encode(_contract.Commands, command),
            idempotencyKey,
            _contract.VersionOf(command),
            cancellationToken
        );
        return _contract.Replies.Deserialize(await reply.ConfigureAwait(false));
    }

    /// <inheritdoc cref="RemoteMachine.QueryAsync"/>
    public async Task<TReply> QueryAsync(TQuery query, CancellationToken cancellationToken = default) =>
        _contract.Replies.Deserialize(await _machine.QueryAsync(Encode(_contract.Queries, query), cancellationToken).ConfigureAwait(false));

    /// <inheritdoc cref="RemoteMachine.QueryStaleAsync"/>
    public async Task<TReply> QueryStaleAsync(TQuery query, CancellationToken cancellationToken = default) =>
        _contract.Replies.Deserialize(
            await _machine.QueryStaleAsync(Encode(_contract.Queries, query), cancellationToken).ConfigureAwait(false)
        );

    private static ReadOnlySpan<byte> Encode<T>(IPayloadSerializer<T> serializer, T value)
    {
        var bytes = new ArrayBufferWriter<byte>();
        serializer.Serialize(value, bytes);
        return bytes.WrittenSpan;
    }
}
