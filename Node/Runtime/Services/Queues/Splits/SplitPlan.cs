using System.Collections.Immutable;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Replication;
using Wetware.Host.Sessions;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Services.Queues.Splits;

/// <summary>
/// The plan of the split in progress, which moves queues from one Raft group to a new one. It is stored as a key in group 1. At most one
/// further key holds its stage. A plan without a stage key counts as cancelled, so cancelling only deletes a key, and needs no disk space.
/// </summary>
/// <param name="Source">The group that is split.</param>
/// <param name="Target">The new group.</param>
/// <param name="Queues">The numbers of the queues that move, ascending.</param>
internal sealed record SplitPlan(GroupId Source, GroupId Target, ImmutableArray<uint> Queues)
{
    public static ReadOnlyMemory<byte> Key { get; } = "ww/groups/split"u8.ToArray();

    /// <summary>
    /// The stage key while the queues are being copied, and the source still serves them. Its value is the percentage copied.
    /// </summary>
    public static ReadOnlyMemory<byte> Copying { get; } = "ww/groups/split/copying"u8.ToArray();

    /// <summary>The stage key while the queues are out of service, and the split cannot be cancelled. No backup starts meanwhile.</summary>
    public static ReadOnlyMemory<byte> Closed { get; } = "ww/groups/split/closed"u8.ToArray();

    /// <summary>The stage key once the queues are in service in the new group, and the source deletes its copies.</summary>
    public static ReadOnlyMemory<byte> Moved { get; } = "ww/groups/split/moved"u8.ToArray();

    public ulong Revision { get; private init; }

    public KeyValue Stage { get; private init; }

    public int Percent => Stage.Value.Span is [var percent] ? percent : 100;

    /// <summary>Reads the keys that start with <see cref="Key"/>; null if there is no split.</summary>
    public static SplitPlan? Decode(IReadOnlyList<KeyValue> keys) =>
        keys is [var plan, ..]
        && plan.Value.ToArray().Chunk(sizeof(ulong)).Select(static id => QueueIdCodec.Decode(id)).ToArray()
            is [var target, var first, ..] ids
            ? new(first.Group, target.Group, [.. ids.Skip(1).Select(static id => id.Value)])
            {
                Revision = plan.Revision,
                Stage = keys.ElementAtOrDefault(1),
            }
            : null;

    public static async Task<SplitPlan?> ReadAsync(IGroupRouter queues, CancellationToken stop) =>
        Decode(await queues.ListAsync(GroupInfo.First, Key, stop).ConfigureAwait(false));

    /// <summary>Chooses the queues that move. A queue and its dead-letter queue always stay together.</summary>
    /// <param name="all">The queues of a group.</param>
    /// <param name="names">
    /// The queues or partitions to move. If empty, about half of the queues move, but none that was used in a transaction together with
    /// keys, because keys do not move.
    /// </param>
    /// <exception cref="WetwareException">A name is unknown, or there is nothing to divide.</exception>
    public static List<QueueInfo> Choose(IEnumerable<QueueInfo> all, IReadOnlyCollection<string> names)
    {
        var sets = new List<List<QueueInfo>>();
        foreach (var queue in all.Where(static queue => !queue.Name.StartsWith(GrantText.Reserved, StringComparison.Ordinal)))
        {
            var tied = sets.FindAll(set =>
                set.Exists(one => one.Name == queue.Options.DeadLetters || one.Options.DeadLetters == queue.Name)
            );
            sets = [.. sets.Except(tied), [queue, .. tied.SelectMany(static set => set)]];
        }

        var byName = (
            from set in sets
            from queue in set
            from name in new[] { queue.Name, PartitionNames.QueueOf(queue.Name) }
            select (name, set)
        ).ToLookup(static one => one.name, static one => one.set, StringComparer.Ordinal);
        if (names.FirstOrDefault(name => !byName.Contains(name)) is { } unknown)
        {
            throw new WetwareException(FailureReason.NotFound, $"the group has no queue '{unknown}'; see 'ww queue ls'");
        }

        var moving = names.Count > 0 ? [.. names.SelectMany(name => byName[name]).Distinct()] : Halve(sets);
        if (moving.Select(MissingIn).FirstOrDefault(static name => name is not null) is { } missing)
        {
            throw new WetwareException(FailureReason.NotFound, $"queue '{missing}' for dead letters must move too; create it first");
        }

        return moving.Count > 0
            ? [.. moving.SelectMany(static set => set).OrderBy(static queue => queue.Id.Value)]
            : throw new WetwareException(
                FailureReason.Invalid,
                "the group has too few queues that are independent of its keys and of each other; name some, or use 'ww group grow'"
            );
    }

    public bool IsAt(ReadOnlyMemory<byte> stage) => Stage.Key.Span.SequenceEqual(stage.Span);

    public QueueId Before(uint queue) => new(queue) { Group = Source };

    public QueueId After(uint queue) => new(queue) { Group = Target };

    /// <summary>The queues of this plan that a group has, whether or not they are in service.</summary>
    public async Task<List<QueueInfo>> ListInAsync(GroupId group, IGroupRouter queues, CancellationToken stop) =>
        [
            .. (await queues.AskAsync(QueueQuery.Queues.In(group), stop).ConfigureAwait(false)).Queues.IntersectBy(Queues, static queue =>
                queue.Id.Value
            ),
        ];

    /// <summary>The changes of the directory of queues, in group 1, that send the clients of some queues to the new group.</summary>
    public QueueOperation[] Redirect(List<QueueInfo> moving)
    {
        var moves = moving.ConvertAll(queue => new QueueMove(Before(queue.Id.Value), After(queue.Id.Value), queue.Name));
        var homes = moves.Select(static move => QueueOperation.Put(DirectoryKey.Of(move.Name), QueueIdCodec.Encode(move.To)));
        var tombstones = moves.Select(static move => RecentGroups.Tombstone(move.Name, move.From));
        return [.. homes, .. tombstones, .. moves.Select(static move => move.Put())];
    }

    /// <summary>The operations that start this split, unless another split is in progress.</summary>
    public QueueOperation[] Start()
    {
        Invariant.Check(Target.Value > Source.Value && Queues.Length > 0 && Queues.Order().SequenceEqual(Queues));
        var value = Queues.Select(Before).Prepend(After(0)).SelectMany(QueueIdCodec.Encode).ToArray();
        return [QueueOperation.Expect(Key, 0), QueueOperation.Put(Key, value), QueueOperation.Put(Copying, new byte[1])];
    }

    /// <summary>
    /// Returns the name of a dead-letter queue that a queue of the set refers to, but that does not exist; null if there is none.
    /// </summary>
    private static string? MissingIn(List<QueueInfo> set) =>
        set.Select(static queue => queue.Options.DeadLetters).Except(["", .. set.Select(static queue => queue.Name)]).FirstOrDefault();

    /// <summary>
    /// Divides sets of queues between the two groups. The heaviest set stays, and each further one goes to the lighter side. Bytes, traffic
    /// and the number of queues have equal weight.
    /// </summary>
    private static List<List<QueueInfo>> Halve(List<List<QueueInfo>> sets)
    {
        var all = sets.SelectMany(static set => set).Select(static queue => queue.Stats).ToArray();
        var bytes = 1 + all.Sum(static one => (double)one.Bytes);
        var accepted = 1 + all.Sum(static one => (double)one.Accepted);
        var moving = new List<List<QueueInfo>>();
        var surplus = 0.0;
        foreach (var set in sets.OrderByDescending(Stays).ThenByDescending(Weight))
        {
            var moves = surplus > 0 && !Stays(set);
            surplus += moves ? -Weight(set) : Weight(set);
            moving.AddRange(moves ? [set] : []);
        }

        return moving;

        static bool Stays(List<QueueInfo> set) => set.Exists(static queue => queue.IsUsedWithKeys) || MissingIn(set) is not null;

        double Weight(List<QueueInfo> set) =>
            set.Sum(queue => (queue.Stats.Bytes / bytes) + (queue.Stats.Accepted / accepted) + (1.0 / all.Length));
    }
}
