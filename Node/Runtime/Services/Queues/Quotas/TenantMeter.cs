using Wetware.Core;
using Wetware.Host.Replication;
using Wetware.Host.Services.Queues.Relay;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Services.Queues.Quotas;

/// <summary>
/// Measures what a tenant (an account with a storage quota) stores: its queues, their dead letters, the messages for them that wait in
/// other groups (outboxes), and its keys. These can be in any group. Groups in which none of its data is expected are asked rarely, with
/// reads that need no quorum. One measurement at a time.
/// </summary>
/// <param name="queues">The groups.</param>
/// <param name="homes">Knows the group of each queue.</param>
/// <param name="groups">Lists all groups except group 1.</param>
/// <param name="counts">Whether a queue belongs to the tenant.</param>
/// <param name="keys">The patterns of its keys, of which none includes another.</param>
internal sealed class TenantMeter(
    IGroupRouter queues,
    QueueDirectory homes,
    Func<Task<IEnumerable<GroupId>>> groups,
    Func<string, bool> counts,
    IReadOnlyList<string> keys
)
{
    /// <summary>The bytes that are charged for each message in addition to its content, so that empty messages count too.</summary>
    public const int MessageBytes = 32;

    /// <summary>How long to wait for a group. If it takes longer, its previous answer is used.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(5);

    /// <summary>The time after which a measurement asks all groups again, not only those in which the tenant's data is expected.</summary>
    private static readonly TimeSpan s_searchAfter = TimeSpan.FromSeconds(5);

    private Dictionary<GroupId, Share> _shares = [];

    /// <summary>
    /// The ids of the tenant's queues, including those that they had before a split moved them to another group, because outboxes stay
    /// named after the original id.
    /// </summary>
    private HashSet<QueueId> _targets = [];
    private QueueId[] _placed = [];
    private long? _searchedAt;

    /// <param name="written">The groups to which the account has just added data.</param>
    /// <returns>All bytes, and those of the keys among them.</returns>
    /// <exception cref="WetwareException">This is the first measurement, and the queues cannot be listed.</exception>
    public async Task<(long All, long Keys)> MeasureAsync(GroupId[] written)
    {
        IEnumerable<GroupId> others = [];
        try
        {
            _placed = [.. from queue in await homes.ListAsync().ConfigureAwait(false) where counts(queue.Name) select queue.Id];
            var moves = await QueueMove.ListAsync(queues, CancellationToken.None).ConfigureAwait(false);

            // The outbox of a deleted queue counts towards the tenant's usage until the outbox itself is deleted.
            var awaited = _shares
                .Values.SelectMany(static share => share.Outboxes)
                .Select(static outbox => outbox.Target)
                .Where(_targets.Contains);
            _targets = [.. awaited, .. _placed, .. from move in moves where counts(move.Name) select move.From];
            if (_searchedAt is not { } last || queues.Time.GetElapsedTime(last) > s_searchAfter)
            {
                others = await groups().ConfigureAwait(false);
                _searchedAt = queues.Time.GetTimestamp();
            }
        }
        catch (WetwareException) when (_searchedAt is not null)
        {
            // The directory does not answer. Measure the groups that are known from the last time.
        }

        HashSet<GroupId> expected = [GroupInfo.First, .. written, .. _shares.Keys, .. _placed.Select(static queue => queue.Group)];
        var shares = await Task.WhenAll(expected.Union(others).Select(group => ReadAsync(group, isStale: !expected.Contains(group))))
            .ConfigureAwait(false);
        var own = shares.SelectMany(static share => share.Queues).ToList();
        _targets.UnionWith(own.Select(static queue => queue.Id));
        _shares = shares.Where(share => share.Queues.Length > 0 || BytesBeside(share) > 0).ToDictionary(static share => share.Group);

        // During a split, a queue is in two groups. Count only its larger copy.
        var queued = own.GroupBy(static queue => queue.Name, StringComparer.Ordinal)
            .Sum(static copies => copies.Max(static copy => copy.Bytes));
        return (queued + shares.Sum(BytesBeside), shares.Sum(static share => share.KeyBytes));
    }

    public static long BytesOf(in QueueStats stats) =>
        (long)(stats.Bytes + (MessageBytes * (stats.Ready + stats.Delayed + stats.Leased + stats.Dead + stats.Waiting)));

    /// <summary>The tenant's bytes in a group other than those of its queues: keys, dead letters and outboxes.</summary>
    private long BytesBeside(Share share) =>
        share.KeyBytes
        + share.LetterBytes
        + share.Outboxes.Where(outbox => _targets.Contains(outbox.Target)).Sum(static outbox => outbox.Bytes);

    private async Task<Share> ReadAsync(GroupId group, bool isStale)
    {
        using var limit = new CancellationTokenSource(s_patience, queues.Time);
        try
        {
            var query = QueueQuery.Queues.In(group) with { KeyPatterns = keys, IsStale = isStale };
            var answer = await queues.AskAsync(query, limit.Token).ConfigureAwait(false);
            var own = answer.Queues.Where(queue => counts(queue.Name)).ToArray();

            // A queue with subscribers stores nothing itself, so its copies count wherever this group holds them.
            var inlets = own.SelectMany(static queue => queue.Subscribers).Select(static subscriber => subscriber.Inlet).ToHashSet();
            own = [.. answer.Queues.Where(queue => counts(queue.Name) || inlets.Contains(queue.Id.Value))];
            return new(
                group,
                (long)answer.KeyBytes,
                answer.MovedLetters.Where(moved => counts(moved.Source) && !counts(moved.Holder)).Sum(static moved => (long)moved.Bytes),
                [
                    .. own.Select(queue =>
                        (
                            queue.Id with
                            {
                                Group = group,
                            },
                            queue.Name,
                            BytesOf(queue.Stats) + ((long)queue.DedupeKeys * QueueLimits.DedupeKeyBytes)
                        )
                    ),
                ],
                [
                    .. answer
                        .Queues.Where(queue => !inlets.Contains(queue.Id.Value))
                        .SelectMany(queue => Outbox.Among(group, [queue]).Select(outbox => (outbox.Target, BytesOf(queue.Stats)))),
                ]
            );
        }
        catch (Exception failure) when (failure is WetwareException or OperationCanceledException)
        {
            return _shares.GetValueOrDefault(group) ?? new(group, 0, 0, [], []);
        }
    }

    /// <summary>The tenant's data in one group, and all outboxes of that group.</summary>
    private sealed record Share(
        GroupId Group,
        long KeyBytes,
        long LetterBytes,
        (QueueId Id, string Name, long Bytes)[] Queues,
        (QueueId Target, long Bytes)[] Outboxes
    );
}
