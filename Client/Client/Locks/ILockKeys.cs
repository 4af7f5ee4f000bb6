using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// The operations on keys that locks need from a cluster. Tests connect it directly to a <c>QueueMachine</c>, with a fake clock.
/// </summary>
internal interface ILockKeys
{
    /// <inheritdoc cref="WetwareClientOptions.Held"/>
    HeldLeases? Held => null;

    /// <inheritdoc cref="ISessionSource.Owner"/>
    SessionOwner? Owner => null;

    /// <summary>Executes a command, and stores the reply in the command.</summary>
    ValueTask<QueueStatus> ExecuteAsync(PooledCommand command, CancellationToken cancellationToken);

    /// <summary>Answers an encoded query. The returned memory may point into <paramref name="answer"/>.</summary>
    ValueTask<ReadOnlyMemory<byte>> QueryAsync(GroupId group, ReadOnlyMemory<byte> query, PooledBuffer answer, CancellationToken stop);

    /// <inheritdoc cref="QueueCommands.ExecuteAsync"/>
    ValueTask<QueueReply> ExecuteAsync(QueueCommand command, CancellationToken cancellationToken);

    /// <inheritdoc cref="QueueCommands.QueryAsync(QueueQuery, CancellationToken)"/>
    Task<QueueAnswer> QueryAsync(QueueQuery query, CancellationToken cancellationToken);

    /// <summary>
    /// Watches the changes of a placement group's keys, as <see cref="KeyClient"/> does. A <c>window</c> other than the default is a hint
    /// to the node: no change matters while at least <c>Ahead</c> holders or waiters precede the fencing token <c>Token</c>.
    /// </summary>
    IAsyncEnumerable<KeyChange> WatchAsync(
        GroupId group,
        string prefix,
        ulong from,
        (ulong Token, ushort Ahead) window,
        CancellationToken cancellationToken
    );
}
