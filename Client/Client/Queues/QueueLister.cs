using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>Asks all placement groups (shards) for their queues.</summary>
internal static class QueueLister
{
    /// <summary>A timeout for interactive use. It is longer than an election.</summary>
    public static TimeSpan Brief => TimeSpan.FromSeconds(2);

    /// <summary>A timeout that also outlasts the restart of a node.</summary>
    public static TimeSpan Patient => TimeSpan.FromSeconds(10);

    /// <summary>
    /// Lists all queues. Once no group has answered for <paramref name="patience"/>, the remaining groups count as unavailable.
    /// </summary>
    public static Task<IReadOnlyList<QueueInfo>> ListAsync(PinnedCommands commands, TimeSpan patience, CancellationToken stop) =>
        ListAsync(commands, QueueQuery.Queues, patience, stop);

    /// <summary>Lists all queues as some replica has them, which wakes no idle group.</summary>
    public static Task<IReadOnlyList<QueueInfo>> ListStaleAsync(PinnedCommands commands, CancellationToken stop) =>
        ListAsync(commands, QueueQuery.Queues with { IsStale = true }, Brief, stop);

    private static async Task<IReadOnlyList<QueueInfo>> ListAsync(
        PinnedCommands commands,
        QueueQuery query,
        TimeSpan patience,
        CancellationToken stop
    )
    {
        var located = await commands.LocateAsync("", stop).ConfigureAwait(false);
        var homes = located.ConvertAll(static home => (home.Name, home.Id.Group));
        var groups = homes.Select(static home => home.Group).Distinct().Order().ToArray();
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var first = await commands.QueryAsync(query, stop).ConfigureAwait(false);
        Extend();
        var answers = await Task.WhenAll(groups.Select(AskAsync)).ConfigureAwait(false);

        var names = homes.Select(static home => home.Name).ToHashSet(StringComparer.Ordinal);
        var placed = homes.ToHashSet();
        return
        [
            .. first.Queues.Where(queue => !names.Contains(queue.Name)),
            .. groups
                .SelectMany((group, i) => answers[i]?.Queues ?? Unavailable(group))
                .Where(queue => placed.Contains((queue.Name, queue.Id.Group))),
        ];

        IEnumerable<QueueInfo> Unavailable(GroupId group) =>
            located
                .Where(home => home.Id.Group == group)
                .Select(static home => new QueueInfo(home.Id, home.Name, default, default) { IsAvailable = false });

        void Extend() => limit.CancelAfter(patience);

        async Task<QueueAnswer?> AskAsync(GroupId group)
        {
            try
            {
                var answer = await commands.QueryAsync(query.In(group), limit.Token).ConfigureAwait(false);
                Extend();
                return answer;
            }
            catch (Exception failure)
                when (failure
                        is OperationCanceledException
                            or (WetwareException { Reason: FailureReason.Unavailable } and not IncarnationException)
                )
            {
                stop.ThrowIfCancellationRequested();
                return null;
            }
        }
    }
}
