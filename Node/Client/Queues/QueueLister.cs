using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>Asks all placement groups for their queues.</summary>
internal static class QueueLister
{
    /// <summary>The time since the last answer after which the other groups count as missing. An election takes less.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(2);

    public static async Task<QueueListing> ListAsync(PinnedCommands commands, bool isPartial, CancellationToken stop)
    {
        var homes = (await commands.LocateAsync("", stop).ConfigureAwait(false)).ConvertAll(static home => (home.Name, home.Id.Group));
        var groups = homes.Select(static home => home.Group).Distinct().Order().ToArray();
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var first = await commands.QueryAsync(QueueQuery.Queues, stop).ConfigureAwait(false);
        Extend();
        var answers = await Task.WhenAll(groups.Select(AskAsync)).ConfigureAwait(false);
        var silent = groups.Where((_, i) => answers[i] is null).ToHashSet();
        var names = homes.Select(static home => home.Name).ToHashSet(StringComparer.Ordinal);
        var placed = homes.ToHashSet();
        return new(
            [
                .. first.Queues.Where(queue => !names.Contains(queue.Name)),
                .. answers.SelectMany(static answer => answer?.Queues ?? []).Where(queue => placed.Contains((queue.Name, queue.Id.Group))),
            ],
            homes.FindAll(home => silent.Contains(home.Group))
        );

        void Extend() => limit.CancelAfter(isPartial ? s_patience : Timeout.InfiniteTimeSpan);

        async Task<QueueAnswer?> AskAsync(GroupId group)
        {
            try
            {
                var answer = await commands.QueryAsync(QueueQuery.Queues.In(group), limit.Token).ConfigureAwait(false);
                Extend();
                return answer;
            }
            catch (Exception failure)
                when (isPartial
                    && failure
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
