using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>Finds dead-letter settings under which no message can move.</summary>
internal static class DeadLetterCheck
{
    /// <summary>Why dead letters cannot move from a queue, or to it.</summary>
    public static async Task<IReadOnlyList<string>> RunAsync(PinnedCommands commands, MessageQueue first, CancellationToken stop)
    {
        // Only the group of the queue is asked, so that another one without a quorum does not matter.
        var all = (await commands.QueryAsync(QueueQuery.Queues.In(first.Group), stop).ConfigureAwait(false)).Queues;
        return
        [
            .. all.Where(queue => queue.Options.DeadLetters is [_, ..] target && (queue.Name == first.Name || target == first.Name))
                .Select(queue => Warning(queue, all.FirstOrDefault(other => other.Name == queue.Options.DeadLetters)))
                .OfType<string>()
                .Distinct(StringComparer.Ordinal),
        ];
    }

    /// <summary>Why a queue cannot get another one as its dead-letter queue; null if it can.</summary>
    public static async Task<string?> RefuseAsync(PinnedCommands commands, QueueInfo queue, string name, CancellationToken stop)
    {
        var found = await commands.QueryAsync(QueueQuery.Find(name).In(queue.Id.Group), stop).ConfigureAwait(false);
        return name == queue.Name ? "the dead-letter queue must be another one"
            : found.Queue is null ? $"create the dead-letter queue '{name}' first, without partitions, in placement group {queue.Id.Group}"
            : found.Queue.Options.Dedupe ? $"the dead-letter queue '{name}' has deduplication, so it can take no dead letters"
            : null;
    }

    private static string? Warning(QueueInfo queue, QueueInfo? target)
    {
        var reason =
            queue.Options.AttemptsMax == 0 ? "without a limit on attempts, no message dies"
            : target is null ? "that queue does not exist; until it does, they stay where they are"
            : target.Options.Dedupe ? "that queue has deduplication, so they stay where they are"
            : target.Options.AcceptedMax > 0 && target.Stats.Accepted >= target.Options.AcceptedMax
                ? "that queue accepts no more messages, so they stay where they are"
            : null;
        var name = PartitionNames.QueueOf(queue.Name) ?? queue.Name;
        return reason is null ? null : $"dead letters of queue '{name}' cannot move to '{queue.Options.DeadLetters}': {reason}";
    }
}
