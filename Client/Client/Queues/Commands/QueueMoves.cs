using System.Collections.Concurrent;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// Tracks the queues that splits have moved to other placement groups (shards). A command goes to the new group only after the old one has
/// refused it, so it still takes effect once. Safe for concurrent use.
/// </summary>
internal sealed class QueueMoves(ISessionSource source)
{
    /// <summary>
    /// How often a client pauses and asks for the new group of a moving queue. After that, it sends its command to the old group again,
    /// because a recovery may have cancelled the split.
    /// </summary>
    private const int PausesMax = 20;

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(50);

    private readonly Lock _gate = new();
    private readonly ConcurrentDictionary<GroupId, Task> _asking = new();

    /// <summary>
    /// For each moved queue, the group that it went to. Replaced as a whole, so that all queues of a transaction are looked up in the same
    /// version.
    /// </summary>
    private volatile Dictionary<QueueId, GroupId> _next = [];

    /// <summary>Where a queue is, as far as this client knows.</summary>
    public QueueId Follow(QueueId queue) => Follow(_next, queue);

    /// <summary>Directs a command to the groups to which its queues have moved. Returns the same object if none has.</summary>
    public QueueCommand Follow(QueueCommand command) => _next is { Count: > 0 } next ? Follow(next, command) : command;

    /// <summary>Asks the cluster where queues have gone, after a group has answered that they are moving or unknown.</summary>
    /// <param name="status">The status with which a group has refused a request.</param>
    /// <param name="queues">The queues of the request.</param>
    /// <param name="since">The timestamp of the request's first attempt.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>Whether to send the request again.</returns>
    /// <exception cref="WetwareException">The split takes too long.</exception>
    public async Task<bool> LearnAsync(QueueStatus status, QueueId[] queues, long since, CancellationToken cancellationToken)
    {
        Invariant.Check(status is QueueStatus.QueueMoving or QueueStatus.QueueUnknown);
        var groups = queues.Where(static queue => queue.Value > 0).Select(static queue => queue.Group).Distinct().ToArray();
        var retry = new Retry(s_pause)
        {
            Started = since,
            Timeout = source.OutageMax,
            HasJitter = false,
        };
        // Concurrent callers share one request for the moves of a group. The request that this caller joins first may have been sent before
        // the move, so there are at least two rounds before a queue counts as unknown.
        for (var (round, isLast) = (0, false); !isLast && !queues.Any(_next.ContainsKey); round++)
        {
            if (status == QueueStatus.QueueMoving && !await retry.TryAgainAsync(cancellationToken).ConfigureAwait(false))
            {
                throw QueueFailures.Explain(status, "");
            }

            await Task.WhenAll(groups.Select(Share)).WaitAsync(cancellationToken).ConfigureAwait(false);
            isLast = status == QueueStatus.QueueMoving ? groups.Length == 0 || round == PausesMax : round > 0;
        }

        return status == QueueStatus.QueueMoving || queues.Any(_next.ContainsKey);
    }

    /// <summary>
    /// Routes a transaction whose leases or keys seem to be in several groups. A lease from before a split still names the old group, so
    /// the moves of its queue are looked up.
    /// </summary>
    /// <param name="command">The transaction, as its caller has made it.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="WetwareException">A split has moved the transaction's leases and keys into different groups.</exception>
    public async ValueTask<QueueCommand> GatherAsync(QueueCommand command, CancellationToken cancellationToken)
    {
        var followed = Follow(command);
        while (HomesOf(followed) is [var one, var other, ..])
        {
            QueueId[] queues = [.. followed.Operations.Select(static operation => operation.Queue)];
            if (!await LearnAsync(QueueStatus.QueueUnknown, queues, 0, cancellationToken).ConfigureAwait(false))
            {
                return HomesOf(command).Length > 1
                    ? followed
                    : throw new WetwareException(
                        FailureReason.Conflict,
                        $"a split has moved a queue of the transaction, so its leases and keys are now in groups {one} and {other}; "
                            + "nothing was changed, and keys do not move with a queue"
                    );
            }

            followed = Follow(command);
        }

        return followed;
    }

    /// <summary>
    /// Whether two ids are those of one queue. This is the identity of a queue: a split and a restore keep its number, and record its
    /// moves, and no group gives out a number twice.
    /// </summary>
    public async Task<bool> AreSameAsync(QueueId one, QueueId other, CancellationToken cancellationToken)
    {
        var (earlier, later) = one.Group <= other.Group ? (one, other) : (other, one);
        return one.Value == other.Value && await WasInAsync(earlier.Group, later, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Whether a queue is in the given group, or was there before splits moved it.</summary>
    public async Task<bool> WasInAsync(GroupId group, QueueId queue, CancellationToken cancellationToken)
    {
        var former = Follow(queue with { Group = group });
        while (
            former.Group < queue.Group && await LearnAsync(QueueStatus.QueueUnknown, [former], 0, cancellationToken).ConfigureAwait(false)
        )
        {
            former = Follow(former);
        }

        return Follow(former) == Follow(queue);
    }

    private static GroupId[] HomesOf(QueueCommand command) =>
        [.. command.Operations.Where(static one => one.Kind != OperationKind.Enqueue).Select(static one => one.Queue.Group).Distinct()];

    private static QueueId Follow(Dictionary<QueueId, GroupId> next, QueueId queue)
    {
        while (next.TryGetValue(queue, out var group))
        {
            Invariant.Check(group.Value > queue.Group.Value);
            queue = queue with { Group = group };
        }

        return queue;
    }

    private static QueueCommand Follow(Dictionary<QueueId, GroupId> next, QueueCommand command) =>
        command.Operations.Any(one => next.ContainsKey(one.Queue))
            ? QueueCommand.Transact([.. command.Operations.Select(one => one.In(Follow(next, one.Queue).Group))])
        : next.ContainsKey(command.Queue) ? command.In(Follow(next, command.Queue).Group)
        : command;

    private Task Share(GroupId group) => _asking.AddOrUpdate(group, AskAsync, (_, last) => last.IsCompleted ? AskAsync(group) : last);

    private Task AskAsync(GroupId group) => source.CallAsync(services => ReadAsync(services, group), CancellationToken.None);

    private async Task<bool> ReadAsync(GrantedServices services, GroupId group)
    {
        using var answer = services.Queue.Moves(group.Value, CancellationToken.None);
        var homes = (await answer.ConfigureAwait(false)).Homes;
        lock (_gate)
        {
            var next = new Dictionary<QueueId, GroupId>(_next);
            foreach (var home in homes)
            {
                if (home.Group > group.Value && home.Group <= Protocol.Members.GroupInfo.GroupsMax)
                {
                    next[new(home.Queue) { Group = group }] = new(home.Group);
                }
            }

            _next = next;
        }

        return true;
    }
}
