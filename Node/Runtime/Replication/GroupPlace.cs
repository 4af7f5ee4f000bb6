using System.Buffers.Binary;
using System.Collections.Immutable;
using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Protocol;

namespace Wetware.Host.Replication;

/// <summary>
/// The planned members of a placement group (a Raft group other than group 1). Group 1 stores one such entry for each, in the placement
/// directory. A move is a change of the group's members. A group is founded once it has had a leader.
/// </summary>
/// <param name="Id">The group.</param>
/// <param name="Replicas">The number of voters that it gets if there are enough nodes.</param>
/// <param name="Wanted">Its voters, the preferred leader first. Invariant: they do not change until it is founded.</param>
internal sealed record GroupPlace(GroupId Id, int Replicas, ImmutableArray<NodeId> Wanted)
{
    private const int HeadWords = 5;

    // The word of flags has the number of replicas in its first byte, the number of spares in its third, and the epoch in its fourth.
    private const ulong PinnedFlag = 1 << 8;
    private const ulong EmptiedFlag = 1 << 9;
    private const ulong SplitFlag = 1 << 10;
    private const int SparesShift = 16;
    private const int EpochShift = 24;

    /// <summary>
    /// The members that must give up their replicas in the current move: they were voters or spares in the plan since the last move ended,
    /// and no longer are.
    /// </summary>
    public ImmutableArray<NodeId> Leaving { get; init; } = [];

    /// <summary>The planned voters that are joining in the current move: they were not voters when the last move ended.</summary>
    public ImmutableArray<NodeId> Coming { get; init; } = [];

    /// <summary>
    /// The learners that stand by for a vote. Invariant: no spare is in <c>Wanted</c>.
    /// </summary>
    public ImmutableArray<NodeId> Spares { get; init; } = [];

    /// <summary>The spares that have caught up, and whose application state machine is running. Not stored.</summary>
    public IReadOnlySet<NodeId> ReadySpares { get; init; } = ImmutableHashSet<NodeId>.Empty;

    /// <summary>
    /// Whether every member that has the code of the group's state machine, and no vote, should keep a replica as a spare. Not stored.
    /// </summary>
    public bool KeepsSpares { get; init; }

    /// <summary>An index of the group's log by which the last move had ended; zero until the group has had a leader.</summary>
    public LogIndex Settled { get; init; }

    /// <summary>
    /// The group's epoch: how often an operator has recovered it after a lost majority; see <see cref="GroupEpoch"/>.
    /// </summary>
    public int Epoch { get; init; }

    /// <summary>
    /// Whether the current epoch began with an empty state, instead of the data of the member on which the group was recovered.
    /// </summary>
    public bool IsEmptied { get; init; }

    /// <summary>
    /// Whether the group was recovered while a split was moving queues to it. Those queues keep their numbers, so the recovery must not
    /// skip queue numbers as it normally does.
    /// </summary>
    public bool AwaitsSplit { get; init; }

    /// <summary>Whether an operator has chosen the members.</summary>
    public bool IsPinned { get; init; }

    /// <summary>The revision of this entry in the placement directory; zero if it is not stored yet.</summary>
    public ulong Revision { get; init; }

    /// <summary>Whether the group has no leader at the moment. Not stored.</summary>
    public bool IsStuck { get; init; }

    /// <summary>The size of the group's state in bytes. Not stored.</summary>
    public long Bytes { get; init; }

    /// <summary>
    /// The members that can have a replica, because they have the code of the group's state machine; null if every member can. Not stored.
    /// </summary>
    public IReadOnlySet<NodeId>? Hosts { get; init; }

    public bool IsFounded => Settled > LogIndex.Zero;

    public bool IsMoving => !IsFounded || !Leaving.IsEmpty || !Coming.IsEmpty;

    /// <summary>The members that may have a vote: first those that stay, then those that leave, then the new ones.</summary>
    public IEnumerable<NodeId> Holders => Wanted.Except(Coming).Concat(Leaving).Concat(Coming);

    /// <summary>Reads the output of <see cref="Encode"/>; null for other bytes.</summary>
    public static GroupPlace? Decode(ReadOnlySpan<byte> bytes)
    {
        var words = new ulong[bytes.Length / sizeof(ulong)];
        for (var i = 0; i < words.Length; i++)
        {
            words[i] = BinaryPrimitives.ReadUInt64LittleEndian(bytes[(i * sizeof(ulong))..]);
        }

        if (
            words
                is not [
                    > 1
                    and var id,
                    var settled,
                    var flags,
                    > 0
                    and <= Raft.Limits.MembersMax
                    and var wanted,
                    <= Raft.Limits.MembersMax
                    and var coming,
                    ..,
                ]
            || (int)(wanted + coming) + (byte)(flags >> SparesShift) > words.Length - HeadWords
        )
        {
            return null;
        }

        ImmutableArray<NodeId> nodes = [.. words.Skip(HeadWords).Select(static word => new NodeId(word))];
        var spares = (byte)(flags >> SparesShift);
        return new GroupPlace(new GroupId(id), Math.Max(1, (int)(byte)flags), nodes[..(int)wanted])
        {
            Settled = new LogIndex(settled),
            IsPinned = (flags & PinnedFlag) != 0,
            IsEmptied = (flags & EmptiedFlag) != 0,
            AwaitsSplit = (flags & SplitFlag) != 0,
            Epoch = (byte)(flags >> EpochShift),
            Coming = nodes.Slice((int)wanted, (int)coming),
            Leaving = nodes[(int)(wanted + coming)..^spares],
            Spares = nodes[^spares..],
        };
    }

    public byte[] Encode()
    {
        var flags = (ulong)Replicas + (IsPinned ? PinnedFlag : 0) + ((ulong)Spares.Length << SparesShift);
        flags += (IsEmptied ? EmptiedFlag : 0) + (AwaitsSplit ? SplitFlag : 0) + ((ulong)Epoch << EpochShift);
        ulong[] head = [Id.Value, Settled.Value, flags, (ulong)Wanted.Length, (ulong)Coming.Length];
        ulong[] words = [.. head, .. Wanted.Concat(Coming).Concat(Leaving).Concat(Spares).Select(static node => node.Value)];
        var bytes = new byte[words.Length * sizeof(ulong)];
        for (var i = 0; i < words.Length; i++)
        {
            BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(i * sizeof(ulong)), words[i]);
        }

        return bytes;
    }

    public bool IsAt(NodeId node) => Wanted.Contains(node) || Leaving.Contains(node) || Spares.Contains(node);

    /// <summary>Whether a node that has left keeps its replica until the group is settled again, at a later index.</summary>
    /// <remarks>
    /// Entry 20 removes node 2, and the move ends there. The leader's last message to node 2 has also committed entry 21. For node 2, that
    /// looks as if the group had come back, and this entry were outdated.
    /// </remarks>
    public bool IsLeftOver(GroupStatus replica) =>
        !IsAt(replica.Node) && GroupEpoch.Of(replica.Commit) == Epoch && replica.Commit > Settled;

    /// <summary>
    /// Returns a copy with <c>Hosts</c> set to the members that have the code of the group's state machine. <c>hosts</c> is null for a
    /// group that runs no state machine of the application.
    /// </summary>
    public GroupPlace WithHosts(IReadOnlySet<NodeId>? hosts) => this with { Hosts = hosts, KeepsSpares = hosts is not null && !IsPinned };

    /// <summary>
    /// Changes the spares. A dropped spare counts as leaving, which starts a move, because a node deletes its replica only when a move has
    /// ended.
    /// </summary>
    public GroupPlace WithSpares(ImmutableArray<NodeId> spares)
    {
        Invariant.Check(IsFounded && !spares.Any(Wanted.Contains));
        return this with { Spares = spares, Leaving = [.. Leaving.Union(Spares.Except(spares))] };
    }

    /// <summary>Starts a move to the given voters, or changes the target of the move in progress.</summary>
    public GroupPlace MoveTo(ImmutableArray<NodeId> wanted)
    {
        Invariant.Check(IsFounded && wanted.Length > 0 && wanted.Distinct().Count() == wanted.Length);
        return this with
        {
            Wanted = wanted,
            Leaving = [.. Holders.Except(wanted)],
            Coming = [.. wanted.Except(Wanted.Except(Coming))],
            Spares = [.. Spares.Except(wanted)],
        };
    }

    /// <summary>Ends a move. At the given log index, the group's members were exactly the wanted voters and the spares.</summary>
    public GroupPlace SettleAt(LogIndex index)
    {
        Invariant.Check(index > LogIndex.Zero);
        return this with { Settled = index, Leaving = [], Coming = [] };
    }

    /// <summary>
    /// Begins the next epoch, with <c>founder</c> as the only voter. Clients cannot reach the group until it is founded again.
    /// </summary>
    public GroupPlace RecoverAt(NodeId founder, bool isEmptied) =>
        new(Id, Replicas, [founder])
        {
            Epoch = Epoch + 1,
            IsEmptied = isEmptied,
            Revision = Revision,
        };
}
