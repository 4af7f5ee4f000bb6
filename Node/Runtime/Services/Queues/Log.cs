using Microsoft.Extensions.Logging;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Services.Queues;

/// <summary>The log messages of the queues. Event ids are unique across the runtime and its modules.</summary>
internal static partial class Log
{
    [LoggerMessage(
        300,
        LogLevel.Warning,
        "queued messages stay in memory, because they cannot be written to the data folder: {Reason}; later ones are tried again"
    )]
    public static partial void PayloadsStay(ILogger logger, string reason);

    [LoggerMessage(
        301,
        LogLevel.Warning,
        "the disk does not finish a read of queued messages; the consensus of this node waits for it, and stops after {Seconds} s"
    )]
    public static partial void PayloadsAwaited(ILogger logger, double seconds);

    [LoggerMessage(302, LogLevel.Warning, "{Warning}")]
    public static partial void DeadLettersCannotMove(ILogger logger, string warning);

    [LoggerMessage(
        303,
        LogLevel.Error,
        "message {Offset} of queue '{Queue}' and {Others} more have become dead letters; 'ww queue dead ls' shows why"
    )]
    public static partial void MessagesDied(ILogger logger, ulong offset, string queue, long others);

    [LoggerMessage(531, LogLevel.Warning, "group {Group}: a message of {Outbox} is dropped, because its queue can never take it: {Status}")]
    public static partial void MessageUndeliverable(ILogger logger, ulong group, string outbox, QueueStatus status);

    [LoggerMessage(532, LogLevel.Information, "group {Group}: {Outbox} is deleted with its messages, because its queue was deleted")]
    public static partial void OutboxDeleted(ILogger logger, ulong group, string outbox);

    [LoggerMessage(533, LogLevel.Warning, "group {Group}: the messages of {Outbox} wait: {Reason}")]
    public static partial void OutboxWaits(ILogger logger, ulong group, string outbox, string reason);

    [LoggerMessage(536, LogLevel.Information, "group {Group} is split: {Count} of its queues are in group {Target} now")]
    public static partial void GroupSplit(ILogger logger, ulong group, int count, ulong target);

    [LoggerMessage(537, LogLevel.Warning, "the split of group {Group} is cancelled, and its queues stay: {Reason}")]
    public static partial void SplitCancelled(ILogger logger, ulong group, string reason);
}
