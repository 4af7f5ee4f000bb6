using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>Gives locks access to the cluster's keys through a client's session.</summary>
internal sealed class SessionLockKeys(QueueCommands commands) : ILockKeys
{
    public HeldLeases? Held => commands.Held;

    public SessionOwner? Owner => commands.Current.Session.Owner;

    public ValueTask<QueueStatus> ExecuteAsync(PooledCommand command, CancellationToken cancellationToken) =>
        commands.Current.ExecuteAsync(command, cancellationToken);

    public ValueTask<ReadOnlyMemory<byte>> QueryAsync(
        GroupId group,
        ReadOnlyMemory<byte> query,
        PooledBuffer answer,
        CancellationToken stop
    ) => commands.Current.Calls.QueryAsync(group, isStale: false, query, answer, stop);

    public ValueTask<QueueReply> ExecuteAsync(QueueCommand command, CancellationToken cancellationToken) =>
        commands.ExecuteAsync(command, cancellationToken);

    public Task<QueueAnswer> QueryAsync(QueueQuery query, CancellationToken cancellationToken) =>
        commands.QueryAsync(query, cancellationToken);

    public IAsyncEnumerable<KeyChange> WatchAsync(
        GroupId group,
        string prefix,
        ulong from,
        (ulong Token, ushort Ahead) window,
        CancellationToken cancellationToken
    ) => new KeyClient(commands, group) { Window = window }.FailingInOutages.ShowingOverdue.WatchAsync(prefix, from, cancellationToken);
}
