using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// Deletes the first partitions of a queue whose creation was refused. They would take the room for other queues, and fix the number of
/// partitions of the next attempt.
/// </summary>
internal static class PartitionRollback
{
    /// <summary>Whether repeating the call would fail too. After any other failure, a repeated call completes the queue.</summary>
    public static bool IsRefusal(WetwareException failure) =>
        failure.Reason is FailureReason.Exhausted or FailureReason.Denied or FailureReason.Conflict or FailureReason.Invalid;

    /// <summary>Stops at a partition that has had a message, or when another client has completed the queue.</summary>
    /// <param name="commands">The commands of the session.</param>
    /// <param name="opened">The partitions that exist.</param>
    /// <param name="last">The name of the last partition.</param>
    /// <param name="stop">Cancels the calls.</param>
    public static async Task RunAsync(PinnedCommands commands, IReadOnlyList<MessageQueue> opened, string last, CancellationToken stop)
    {
        try
        {
            // The name of the first partition says how many there are, so it goes last.
            foreach (var partition in opened.Reverse())
            {
                var found = await commands.TryDescribeAsync(partition.Name, stop).ConfigureAwait(false);
                if (found is { Stats.Accepted: > 0 } || await commands.TryDescribeAsync(last, stop).ConfigureAwait(false) is not null)
                {
                    return;
                }

                await commands.ExecuteAsync(QueueCommand.DeleteQueue(partition.Id), stop).ConfigureAwait(false);
                commands.Opened.Remove(partition.Name, isDeleted: true);
            }
        }
        catch (WetwareException)
        {
            // The caller reports the refusal. Deleting the queue removes what is left of it.
        }
    }
}
