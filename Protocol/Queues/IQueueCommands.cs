using Wetware.Core;

namespace Wetware.Protocol.Queues;

/// <summary>Executes commands on the replicated queues, each exactly once. Safe for concurrent use.</summary>
internal interface IQueueCommands
{
    /// <summary>
    /// Replicates a command and returns its reply. Adds the time and, if a retry must not take effect twice, the command
    /// session by which the cluster recognizes retries.
    /// </summary>
    /// <exception cref="WetwareException">
    /// The queues were unavailable for too long. The reason says whether the command may have taken effect.
    /// </exception>
    /// <exception cref="OperationCanceledException">The token was cancelled. The command may still take effect.</exception>
    ValueTask<QueueReply> ExecuteAsync(QueueCommand command, CancellationToken cancellationToken = default);
}
