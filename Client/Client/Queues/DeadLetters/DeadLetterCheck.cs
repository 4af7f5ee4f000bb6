using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>Finds settings that prevent messages from moving to a dead-letter queue.</summary>
internal static class DeadLetterCheck
{
    /// <summary>Returns a warning for each reason why dead letters cannot move from a queue, or to it.</summary>
    public static async Task<IReadOnlyList<string>> RunAsync(PinnedCommands commands, MessageQueue first, CancellationToken stop)
    {
        // Only the queue's own placement group (shard) is asked, so that another group without a quorum does not fail the check.
        var all = (await commands.QueryAsync(QueueQuery.Queues.In(first.Group), stop).ConfigureAwait(false)).Queues;
        return
        [
            .. all.Where(queue => queue.Options.DeadLetters is [_, ..] target && (queue.Name == first.Name || target == first.Name))
                .Select(queue => Warning(queue.Name, queue.Options, all.FirstOrDefault(other => other.Name == queue.Options.DeadLetters)))
                .OfType<string>()
                .Distinct(StringComparer.Ordinal),
        ];
    }

    /// <summary>Why dead letters cannot move from a queue that has just been opened; null if they can, or if that is unknown.</summary>
    /// <param name="queue">The name of the opened queue.</param>
    /// <param name="options">Its options; null to ask for them.</param>
    /// <param name="find">Finds a queue by its name, in the placement group of the opened queue.</param>
    public static async Task<string?> WarnAsync(string queue, QueueOptions? options, Func<string, Task<QueueInfo?>> find)
    {
        try
        {
            options ??= (await find(queue).ConfigureAwait(false))?.Options;
            return options is { DeadLetters: [_, ..] target } known
                ? Warning(queue, known, await find(target).ConfigureAwait(false))
                : null;
        }
        catch (WetwareException)
        {
            // The queue has been created, so a failure of this check must not fail the call.
            return null;
        }
    }

    /// <summary>Why a queue cannot get another one as its dead-letter queue; null if it can.</summary>
    public static async Task<string?> RefuseAsync(PinnedCommands commands, QueueInfo queue, string name, CancellationToken stop)
    {
        var found = await commands.QueryAsync(QueueQuery.Find(name).In(queue.Id.Group), stop).ConfigureAwait(false);
        return name == queue.Name ? "the dead-letter queue must be another one"
            : found.Queue is null ? $"create the dead-letter queue '{name}' first, without partitions, in placement group {queue.Id.Group}"
            : found.Queue.Options.Dedupe ? $"the dead-letter queue '{name}' has deduplication, so it can take no dead letters"
            : found.Queue.Traits.HasFlag(QueueTraits.Source) ? HasSubscribers(name)
            : null;
    }

    public static string HasSubscribers(string name) =>
        $"the dead-letter queue '{name}' has subscribers, which would take its letters and erase their records; choose another queue";

    /// <summary>Whether the cluster can record that a message in <c>holder</c> is a dead letter of <c>source</c>, and later move it back.</summary>
    public static async Task<bool> CanMarkAsync(MessageQueue holder, string source, CancellationToken stop)
    {
        var commands = holder.Binding.Commands;
        var group = commands.Moves.Follow(holder.Binding.Id).Group;
        var found = await commands.QueryAsync(QueueQuery.Find(source).In(group), stop).ConfigureAwait(false);
        return source != holder.Name && found.Queue is not null;
    }

    private static string? Warning(string queue, QueueOptions options, QueueInfo? target)
    {
        var reason =
            target is null ? "that queue does not exist; until it does, they stay where they are"
            : target.Options.Dedupe ? "that queue has deduplication, so they stay where they are"
            : target.Options.AcceptedMax > 0 && target.Stats.Accepted >= target.Options.AcceptedMax
                ? "that queue accepts no more messages, so they stay where they are"
            : null;
        var name = PartitionNames.QueueOf(queue) ?? queue;
        return reason is null ? null : $"dead letters of queue '{name}' cannot move to '{options.DeadLetters}': {reason}";
    }
}
