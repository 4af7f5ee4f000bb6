namespace Wetware.Protocol.Queues;

/// <summary>Removes any number of messages by several commands, each of which takes little time.</summary>
internal static class QueueRemoval
{
    /// <summary>Removes the messages below an offset, whatever their state.</summary>
    /// <param name="commands">Executes the commands.</param>
    /// <param name="queue">The queue.</param>
    /// <param name="below">The first offset that is kept.</param>
    /// <param name="cancellationToken">Stops the removal. Some messages may have been removed.</param>
    /// <returns>Ok or the reason for the failure, and the number of removed messages.</returns>
    public static Task<(QueueStatus Status, long Purged)> PurgeAsync(
        this IQueueCommands commands,
        QueueId queue,
        ulong below,
        CancellationToken cancellationToken
    ) => commands.PurgeAsync(queue, below, progress: null, cancellationToken);

    /// <summary>Removes a queue with its messages and dedupe keys.</summary>
    /// <returns>Ok, or why the queue still exists.</returns>
    public static Task<QueueStatus> DeleteAsync(this IQueueCommands commands, QueueId queue, CancellationToken cancellationToken) =>
        commands.DeleteAsync(queue, progress: null, cancellationToken);

    /// <summary>Purges, and reports the number of messages that each command has removed.</summary>
    internal static async Task<(QueueStatus Status, long Purged)> PurgeAsync(
        this IQueueCommands commands,
        QueueId queue,
        ulong below,
        Action<long>? progress,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(commands);
        var purged = 0L;
        QueueReply reply;
        do
        {
            reply = await commands.ExecuteAsync(QueueCommand.Purge(queue, below), cancellationToken).ConfigureAwait(false);
            purged += reply.Purged;
            progress?.Invoke(reply.Purged);
        } while (reply.Status == QueueStatus.Ok && reply.Purged == QueueLimits.PurgeCountMax);

        return (reply.Status, purged);
    }

    /// <summary>Deletes, and reports the number of messages that each purge has removed.</summary>
    internal static async Task<QueueStatus> DeleteAsync(
        this IQueueCommands commands,
        QueueId queue,
        Action<long>? progress,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(commands);
        while (true)
        {
            var reply = await commands.ExecuteAsync(QueueCommand.DeleteQueue(queue), cancellationToken).ConfigureAwait(false);
            if (reply.Status != QueueStatus.QueueNotEmpty)
            {
                return reply.Status;
            }

            await commands.PurgeAsync(queue, ulong.MaxValue, progress, cancellationToken).ConfigureAwait(false);
        }
    }
}
