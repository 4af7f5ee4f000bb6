using Wetware.Core;
using Wetware.Core.Text;
using Wetware.Core.Threading;
using Wetware.Host.Replication;
using Wetware.Host.Services.Queues.Access;
using Wetware.Host.Services.Queues.Relay;
using Wetware.Host.Services.Queues.Splits;
using Wetware.Host.Sessions;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Services.Queues;

/// <summary>
/// Says in which group each queue is. A queue outside the first group (Raft group 1) has a directory key in the first group, and clients
/// find it only through that key. The first group creates no queue whose name has such a key, so names are unique in the cluster. Safe for
/// concurrent use.
/// </summary>
/// <param name="keys">The keys of the directory.</param>
/// <param name="queues">The groups.</param>
/// <param name="led">Returns the groups, other than the first, that have a leader and accept new queues.</param>
internal sealed class QueueDirectory(ReservedKeys keys, IGroupRouter queues, Func<Task<List<GroupId>>> led)
{
    /// <summary>
    /// The maximum number of queues outside the first group, so that one answer can list them all. Creating another one fails.
    /// </summary>
    public const int PlacedQueuesMax = 16_384;

    private const string Prefix = "queues/";

    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(100);

    /// <summary>The names and numbers of the queues outside the first group, the oldest first.</summary>
    public async Task<IReadOnlyList<QueueInfo>> ListAsync(string prefix = "") =>
        [
            .. from key in await keys.ListAsync(Prefix + prefix).ConfigureAwait(false)
            orderby key.Revision
            select new QueueInfo(QueueIdCodec.Decode(key.Value.Span), key.Key[Prefix.Length..], default, default),
        ];

    /// <summary>Lists all queues of clients: those in the first group, and those in the other groups.</summary>
    public async Task<List<QueueInfo>> ListAllAsync(CancellationToken stop)
    {
        var first = (await queues.AskAsync(QueueQuery.Queues, stop).ConfigureAwait(false)).Queues;
        return
        [
            .. first.Where(static queue => !queue.Name.StartsWith(GrantText.Reserved, StringComparison.Ordinal)),
            .. await ListAsync().ConfigureAwait(false),
        ];
    }

    /// <summary>Creates a queue, unless it exists somewhere.</summary>
    /// <param name="create">The command.</param>
    /// <param name="wanted">The group for a new queue; null to let the directory choose.</param>
    /// <param name="tryClaim">
    /// Commits the transaction that claims the name for the wanted group. If it is null or returns false, the directory commits that
    /// transaction itself.
    /// </param>
    /// <param name="stop">Stops waiting.</param>
    /// <returns>The group of the queue, and the reply of that group.</returns>
    /// <exception cref="WetwareException">The group does not exist, cannot take the queue, or has not answered for long.</exception>
    public async Task<(GroupId Group, ReadOnlyMemory<byte> Reply)> CreateAsync(
        CheckedCommand create,
        GroupId? wanted,
        Func<QueueCommand, Task<bool>>? tryClaim,
        CancellationToken stop
    )
    {
        Invariant.Check(create.Opened is not null);
        var retry = new Retry(s_pause, queues.Time) { Timeout = s_patience };
        var failed = new HashSet<GroupId>();
        var trouble = "a backup is being opened";
        do
        {
            var group = GroupInfo.First;
            try
            {
                group = await FindAsync(create.Opened, stop).ConfigureAwait(false)
                    ?? await ChooseAsync(create, wanted, failed, stop).ConfigureAwait(false);

                // Do not cancel these steps: a queue without its directory key would count towards the limit, but appear in no list.
                var reply = GroupCalls.ReplyOf(
                    group,
                    await queues.SendAsync(new(group, RequestKind.Command, create.Bytes), CancellationToken.None).ConfigureAwait(false)
                );
                var status = QueueCodec.DecodeReply(reply).Status;
                var claim = group == wanted && status == QueueStatus.Ok ? tryClaim : null;
                var needsKey = group != GroupInfo.First && status is QueueStatus.Ok or QueueStatus.QueueDiffers;
                if (
                    needsKey
                        ? await EnterAsync(create.Opened, group, claim, CancellationToken.None).ConfigureAwait(false)
                        : status is not (QueueStatus.QueueElsewhere or QueueStatus.QueueMoving)
                )
                {
                    return (group, reply);
                }
            }
            catch (WetwareException failure) when (failure.Reason == FailureReason.Unavailable)
            {
                failed.Add(group);
                trouble = failure.Message;
            }
        } while (await retry.TryAgainAsync(stop).ConfigureAwait(false));

        throw new WetwareException(
            FailureReason.Unavailable,
            $"waited {s_patience.TotalSeconds:0} s to create queue '{create.Opened}': {trouble}"
        );
    }

    /// <summary>The group that the cluster would choose for a new queue.</summary>
    public Task<GroupId> ChooseAsync(string name, string deadLetters, CancellationToken stop) =>
        ChooseAsync(new(default) { Opened = name, DeadLetters = deadLetters }, wanted: null, [], stop);

    /// <summary>
    /// The group of a queue; null if there is no such queue. If the queue was deleted, this also removes its directory key.
    /// </summary>
    public async Task<GroupId?> FindAsync(string name, CancellationToken stop)
    {
        var isFirst = await ExistsAsync(QueueQuery.Find(name), stop).ConfigureAwait(false);
        if (await keys.GetAsync(Prefix + name).ConfigureAwait(false) is { } entry)
        {
            var id = QueueIdCodec.Decode(entry.Value.Span);
            var key = keys.Key(entry.Key);
            // Check the first group again: the queue there may have been deleted, and the name reused in another group, since the first
            // check.
            isFirst = isFirst && await ExistsAsync(QueueQuery.Find(name), stop).ConfigureAwait(false);
            if (!isFirst && await ExistsAsync(QueueQuery.Stats(id), stop).ConfigureAwait(false))
            {
                return id.Group;
            }

            QueueOperation[] removal =
            [
                QueueOperation.Expect(key, entry.Revision),
                QueueOperation.Delete(key),
                RecentGroups.Tombstone(name, id),
            ];
            if (!await keys.CommitAsync(removal, stop).ConfigureAwait(false))
            {
                throw new WetwareException(FailureReason.Unavailable, $"queue '{name}' has just changed its group");
            }
        }

        return isFirst ? GroupInfo.First : null;
    }

    /// <summary>
    /// Looks up a queue in this node's copy of the directory, without a quorum. Null if the queue is not listed outside the first group.
    /// </summary>
    public async Task<QueueId?> FindStaleAsync(string name, CancellationToken stop) =>
        (await queues.AskAsync(QueueQuery.Get(DirectoryKey.Of(name)) with { IsStale = true }, stop).ConfigureAwait(false)).Keys
            is [var home]
            ? QueueIdCodec.Decode(home.Value.Span)
            : null;

    /// <summary>
    /// Checks that the target queue of a message to another group exists. That group is asked only if this node's copy of the directory
    /// does not list the queue.
    /// </summary>
    /// <exception cref="WetwareException">It was deleted.</exception>
    public async Task RequireTargetAsync(QueueId queue, string name, CancellationToken stop)
    {
        var isKnown =
            queue.Group == GroupInfo.First
                ? (await queues.AskAsync(QueueQuery.Stats(queue) with { IsStale = true }, stop).ConfigureAwait(false)).Status
                    != QueueStatus.QueueUnknown
                : await FindStaleAsync(name, stop).ConfigureAwait(false) == queue;
        if (isKnown)
        {
            return;
        }

        // A split may be moving the queue to another group, so follow its recorded moves before and after the check. A split records a move
        // before it deletes the queue in its former group, so a queue that is missing and has no move was really deleted.
        var now = await QueueMove.FollowAsync(queues, queue, isStale: false, stop).ConfigureAwait(false);
        if (
            await FindStaleAsync(name, stop).ConfigureAwait(false) != now
            && (await queues.AskAsync(QueueQuery.Stats(now), stop).ConfigureAwait(false)).Status == QueueStatus.QueueUnknown
            && await QueueMove.FollowAsync(queues, now, isStale: false, stop).ConfigureAwait(false) == now
        )
        {
            throw Client.QueueFailures.NoSuchName(name);
        }
    }

    /// <summary>Checks a command for the first group that opens or creates a queue with a dead-letter queue.</summary>
    /// <exception cref="WetwareException">It would create a queue whose dead-letter queue is in another group.</exception>
    public async Task RequireDeadLettersInFirstAsync(CheckedCommand create, CancellationToken stop)
    {
        if (await FindAsync(create.Opened!, stop).ConfigureAwait(false) is null)
        {
            _ = await ChooseAsync(create, GroupInfo.First, [], stop).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Refuses to delete a dead-letter queue outside the first group while other queues use it. If it were created again, it could land in
    /// another group, which their dead letters cannot reach.
    /// </summary>
    /// <exception cref="WetwareException">The queue is the dead-letter queue of another queue.</exception>
    public async Task RequireNoDeadLettersForAsync(string name, GroupId group, CancellationToken stop)
    {
        var all = (await queues.AskAsync(QueueQuery.Queues.In(group), stop).ConfigureAwait(false)).Queues;
        if (all.Any(queue => queue.Options.DeadLetters == name && queue.Name != name) && !IsInCircle(name, all))
        {
            throw new WetwareException(
                FailureReason.Conflict,
                $"queue '{name}' takes the dead letters of other queues in group {group}; purge it, or delete those first"
            );
        }
    }

    /// <summary>
    /// Whether following the dead-letter settings from a queue leads back to it. Queues in such a cycle may be deleted although they are in
    /// use; otherwise none of them ever could be.
    /// </summary>
    private static bool IsInCircle(string name, IReadOnlyList<QueueInfo> all)
    {
        var next = all.ToDictionary(static queue => queue.Name, static queue => queue.Options.DeadLetters);
        var at = name;
        while (next.Remove(at, out var after))
        {
            at = after;
        }

        return at == name;
    }

    /// <summary>
    /// Chooses the group of a new queue: that of its dead-letter queue, or of the queues whose dead letters it takes. If there are none,
    /// the wanted group.
    /// </summary>
    private static GroupId? BesideDeadLetters(CheckedCommand create, GroupId? wanted, List<QueueInfo> all, SplitPlan? split)
    {
        var tied = all.Where(queue => queue.Name == create.DeadLetters || queue.Options.DeadLetters == create.Opened)
            .Select(static queue => queue.Id)
            .ToList();
        if (split is not null && split.Queues.Select(split.Before).Intersect(tied).Any())
        {
            throw new WetwareException(FailureReason.Unavailable, "a split is moving the queue for its dead letters; see 'ww group ls'");
        }

        // If the dead-letter queue does not exist yet, assume that it will be created in the first group.
        var isMissing = create.DeadLetters.Length > 0 && !all.Exists(queue => queue.Name == create.DeadLetters);
        if (
            create.DeadLetters == create.Opened
            || (isMissing && all.Exists(queue => Client.PartitionNames.QueueOf(queue.Name) == create.DeadLetters))
        )
        {
            throw new WetwareException(FailureReason.Invalid, "the queue for dead letters must be another one, without partitions");
        }

        foreach (var home in tied.Select(static queue => queue.Group).Concat(isMissing ? [GroupInfo.First] : []))
        {
            wanted =
                (wanted ?? home) == home
                    ? home
                    : throw new WetwareException(
                        FailureReason.Invalid,
                        $"dead letters stay in their group, so queue '{create.Opened}' must be in group {home}, not {wanted}"
                    );
        }

        return wanted;
    }

    private async Task<bool> ExistsAsync(QueueQuery query, CancellationToken stop) =>
        (await queues.AskAsync(query, stop).ConfigureAwait(false)).Status is not QueueStatus.QueueMoving and var status
            ? status == QueueStatus.Ok
            : throw new WetwareException(FailureReason.Unavailable, "a split is moving it; see 'ww group ls'");

    private async Task<GroupId> ChooseAsync(CheckedCommand create, GroupId? wanted, HashSet<GroupId> failed, CancellationToken stop)
    {
        var split = await SplitPlan.ReadAsync(queues, stop).ConfigureAwait(false);
        var all = await ListAllAsync(stop).ConfigureAwait(false);
        wanted = BesideDeadLetters(create, wanted, all, split);
        // Avoid the group into which a split is moving queues. Those queues keep their numbers, so the group must not give the same numbers
        // to new queues.
        var filling = split?.Target;
        if (wanted is not null && wanted == filling)
        {
            throw new WetwareException(FailureReason.Unavailable, $"a split is filling group {wanted}; see 'ww group ls'");
        }

        var homes = all.ToLookup(static queue => queue.Id.Group);
        var stem = create.Opened![..(create.Opened!.LastIndexOf('#') + 1)];
        // Spread the partitions of one queue over different groups.
        var group = wanted
            ?? (await led().ConfigureAwait(false))
                .Where(one => one != filling)
                .Append(GroupInfo.First)
                .MinBy(one =>
                    (
                        failed.Contains(one),
                        homes[one].Count(queue => queue.Name.StartsWith(stem, StringComparison.Ordinal)),
                        homes[one].Count()
                    )
                );
        var limit = ExceededLimit.Of(PlacedQueuesMax);
        return group == GroupInfo.First || all.Count - homes[GroupInfo.First].Count() < PlacedQueuesMax
            ? group
            : throw new WetwareException(
                FailureReason.Exhausted,
                $"no room for queue '{create.Opened}' (the limit is {LimitText.Amount(limit)})"
            )
            {
                Limit = limit,
            };
    }

    /// <summary>
    /// Writes a new queue's directory key. If a queue in another group has won the name, deletes the new queue, which no client could have
    /// used.
    /// </summary>
    private async Task<bool> EnterAsync(string name, GroupId group, Func<QueueCommand, Task<bool>>? tryClaim, CancellationToken stop)
    {
        if ((await queues.AskAsync(QueueQuery.Find(name).In(group), stop).ConfigureAwait(false)).Queue is not { Id: var id })
        {
            return false;
        }

        var key = keys.Key(Prefix + name);
        var value = QueueIdCodec.Encode(id with { Group = group });
        Invariant.Check(key.AsSpan().StartsWith(QueueLimits.HomeKeys));
        QueueOperation[] claim = [QueueOperation.Expect(Outbox.Hold, 0), QueueOperation.Expect(key, 0), QueueOperation.Put(key, value)];
        if (
            await keys.GetAsync(Prefix + name).ConfigureAwait(false) is null
            && (tryClaim is null || !await tryClaim(QueueCommand.Transact(claim)).ConfigureAwait(false))
        )
        {
            await keys.CommitAsync(claim, stop).ConfigureAwait(false);
        }

        var home = await FindAsync(name, stop).ConfigureAwait(false);
        if (home is not null && home != group)
        {
            await queues.ExecuteAsync(QueueCommand.DeleteQueue(id).In(group), stop).ConfigureAwait(false);
        }

        return home == group;
    }
}
