using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// The operations on keys that locks need from a cluster. Tests connect it directly to the queues' state machine, with a fake clock.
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

    /// <summary>The changes of a group's keys, as from <see cref="KeyClient"/>.</summary>
    IAsyncEnumerable<KeyChange> WatchAsync(
        GroupId group,
        string prefix,
        ulong from,
        (ulong Token, ushort Ahead) window,
        CancellationToken cancellationToken
    );
}
