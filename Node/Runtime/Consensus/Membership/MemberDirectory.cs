using System.Buffers;
using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Host.Consensus.Storage;
using Wetware.Raft;

namespace Wetware.Host.Consensus.Membership;

/// <summary>
/// The identities and addresses of a group's members, as recorded by its configuration changes. Snapshots store it together with the
/// replicated state. Changed only by the Raft loop, in log order. Reading is safe for concurrent use.
/// </summary>
internal sealed class MemberDirectory
{
    private readonly ConcurrentDictionary<NodeId, MemberInfo> _members = new();

    /// <summary>The members that an operator has removed, the oldest first.</summary>
    private volatile NodeId[] _retired = [];
    private volatile ulong[] _histories = [];
    private volatile Multiaddr[] _places = [];

    /// <summary>The directory of a new group with a new history id (see <c>History</c>) and one member.</summary>
    /// <param name="self">The only member.</param>
    /// <param name="former">The directory of the group that the new one continues; null if there is none.</param>
    /// <param name="now">The time, if the group begins with an empty state. Only such a group ever stops for being the younger of two.</param>
    public static MemberDirectory Found(MemberInfo self, MemberDirectory? former = null, DateTimeOffset? now = null)
    {
        var random = BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));
        var id = now is { } time ? HistoryId.New(time, random) : random | 1;
        var next = former?.Succeed(id, self) ?? new MemberDirectory { Histories = [id] };
        next.Set(self);
        return next;
    }

    private MemberDirectory Succeed(ulong id, MemberInfo self)
    {
        var next = new MemberDirectory { Histories = [id, .. Histories.Take(Lineage.IdsMax - 1)], _places = _places };
        foreach (var other in Members.Where(member => member.Peer != self.Peer).OrderBy(static member => member.Node))
        {
            next.RememberPlaces(other);
        }

        return next;
    }

    public IEnumerable<MemberInfo> Members => _members.Values;

    /// <summary>
    /// Identifies the founding or recovery of the group from which all replicated data descends. Logs of two histories must never be mixed,
    /// because an entry that is committed in one may have another content in the other. Zero for a node without a log.
    /// </summary>
    public ulong History => Histories is [var latest, ..] ? latest : 0;

    /// <summary>
    /// The ids of the current history and of those from which the group was recovered, the latest first. Empty for a node without a log.
    /// </summary>
    public ImmutableArray<ulong> Histories
    {
        get => ImmutableCollectionsMarshal.AsImmutableArray(_histories);
        init => _histories = [.. value];
    }

    /// <summary>
    /// The addresses of former voters that no operator has removed, the newest last. A host that has lost its disk may listen there
    /// again without knowing its cluster, so the leader keeps contacting them.
    /// </summary>
    public IReadOnlyList<Multiaddr> Places => _places;

    /// <summary>The recent terms of the applied entries, each with its first index. Must be used on the Raft loop.</summary>
    public TermHistory Terms { get; set; } = new([]);

    public MemberInfo? Find(NodeId node) => _members.GetValueOrDefault(node);

    public void Set(MemberInfo member) => _members[member.Node] = member;

    /// <summary>Creates a Raft core that only applies the configuration changes after a snapshot, for a log that is read offline.</summary>
    public static RawNode TrackChanges(SnapshotMetadata start)
    {
        var storage = new MemoryStorage();
        storage.Install(new Snapshot(start, default));
        return new RawNode(
            new RaftConfig
            {
                Id = new NodeId(1),
                Storage = storage,
                Seed = 1,
                Applied = start.Index,
            }
        );
    }

    /// <summary>Applies a committed configuration change to a Raft core, and to this directory.</summary>
    public void Apply(in Entry entry, RawNode node)
    {
        if (!ConfChangeV2.TryDecode(entry, out var change) || node.ApplyConfChange(change) is not null)
        {
            return;
        }

        var named = MemberInfo.Decode(change.Context.Span);
        foreach (var single in change.Changes)
        {
            if (single.Type != ConfChangeType.RemoveNode)
            {
                Unretire(single.NodeId);
                if (named?.Node == single.NodeId)
                {
                    Set(named);
                }
            }
            else if (named?.Node == single.NodeId)
            {
                // A removal carries the member's data only if an operator has ordered it. Such a member is not added again
                // automatically.
                Retire(single.NodeId);
            }
        }

        KeepOnly(node.ConfState);
    }

    /// <summary>Whether an operator has removed the member, so that it must not be added automatically.</summary>
    public bool IsRetired(NodeId node) => Array.IndexOf(_retired, node) >= 0;

    /// <summary>
    /// The names of the nodes that an operator has drained (told to give up their votes) or removed, unless they have returned with another
    /// data folder.
    /// </summary>
    public HashSet<string> ListLeaving()
    {
        var members = Members.ToLookup(static member => member.IsDrained, static member => member.Node);
        var leaving = members[true].Concat(_retired).Select(static node => node.ToString()).ToHashSet(StringComparer.Ordinal);
        leaving.ExceptWith(members[false].Select(static node => node.ToString()));
        return leaving;
    }

    /// <summary>Records that an operator has removed a member. If there are too many, the oldest is forgotten.</summary>
    public void Retire(NodeId node)
    {
        _retired = [.. _retired.Where(other => other != node).TakeLast(Limits.RetiredMax - 1), node];
        Invariant.Check(IsRetired(node) && _retired.Length <= Limits.RetiredMax);
    }

    /// <summary>Allows a removed member to return.</summary>
    public void Unretire(NodeId node)
    {
        _retired = IsRetired(node) ? [.. _retired.Where(other => other != node)] : _retired;
        Invariant.Check(!IsRetired(node));
    }

    /// <summary>
    /// Removes the members that the configuration does not contain. During a joint configuration, the outgoing voters remain.
    /// </summary>
    public void KeepOnly(ConfState members)
    {
        foreach (var node in _members.Keys.Order())
        {
            if (!members.Contains(node) && _members.TryRemove(node, out var left) && !IsRetired(node))
            {
                RememberPlaces(left);
            }
        }
    }

    /// <summary>
    /// Writes the history, all members in the order of their numbers, the removed members, the earlier histories, the addresses of former
    /// voters and the terms, each list with its length first.
    /// </summary>
    public void Save(IBufferWriter<byte> output)
    {
        var all = new ArrayBufferWriter<byte>();
        var body = new ArrayBufferWriter<byte>();
        BinaryPrimitives.WriteUInt64LittleEndian(all.GetSpan(sizeof(ulong)), History);
        all.Advance(sizeof(ulong));
        var members = _members.Values.ToList();
        members.Sort(static (a, b) => a.Node.CompareTo(b.Node));
        foreach (var member in members)
        {
            WriteBlock(body, member.Encode());
        }

        WriteBlock(all, body.WrittenSpan);
        WriteNumbers(all, Array.ConvertAll(_retired, static node => node.Value));
        WriteNumbers(all, _histories is [_, .. var former] ? former : []);
        body.ResetWrittenCount();
        foreach (var place in _places)
        {
            WriteBlock(body, place.Bytes);
        }

        WriteBlock(all, body.WrittenSpan);
        WriteNumbers(all, Terms.Numbers);
        WriteBlock(output, all.WrittenSpan);
    }

    /// <summary>Replaces all members by the output of <see cref="Save"/>.</summary>
    /// <exception cref="InvalidDataException">The bytes are not the output of <see cref="Save"/>.</exception>
    public void Load(ReadOnlySpan<byte> bytes)
    {
        var all = ReadBlock(ref bytes);
        if (!BinaryPrimitives.TryReadUInt64LittleEndian(all, out var history))
        {
            throw new InvalidDataException("the snapshot does not contain its history");
        }

        all = all[sizeof(ulong)..];
        var body = ReadBlock(ref all);
        var retired = ReadNumbers(ref all);
        // Snapshots of earlier releases end here, so the remaining lists are optional.
        var former = all.IsEmpty ? [] : ReadNumbers(ref all);
        var sites = all.IsEmpty ? default : ReadBlock(ref all);
        var terms = all.IsEmpty ? [] : ReadNumbers(ref all);
        var loaded = new List<MemberInfo>();
        var places = new List<Multiaddr>();
        while (body.Length > 0)
        {
            loaded.Add(MemberInfo.Decode(ReadBlock(ref body)) ?? throw new InvalidDataException("the snapshot contains an invalid member"));
        }

        while (sites.Length > 0)
        {
            places.Add(
                Multiaddr.TryFromBytes(ReadBlock(ref sites), out var place)
                    ? place
                    : throw new InvalidDataException("the snapshot contains an invalid address")
            );
        }

        _members.Clear();
        loaded.ForEach(Set);
        _retired = [.. retired.Select(static number => new NodeId(number))];
        _histories = history == 0 ? [] : [history, .. former];
        _places = [.. places];
        Terms = new(terms);
    }

    /// <summary>Returns the size of the output of <see cref="Save"/>, given its first four bytes.</summary>
    /// <exception cref="InvalidDataException">There are fewer than four bytes.</exception>
    public static long SavedBytes(ReadOnlySpan<byte> start) =>
        BinaryPrimitives.TryReadUInt32LittleEndian(start, out var length)
            ? sizeof(int) + (long)length
            : throw new InvalidDataException("the snapshot's list of members is truncated");

    /// <summary>Reads the output of <see cref="Save"/> from the start of a snapshot.</summary>
    /// <param name="bytes">The snapshot.</param>
    /// <param name="rest">
    /// The rest of the snapshot after that output. The caller must dispose of it instead of <paramref name="bytes"/>.
    /// </param>
    /// <exception cref="InvalidDataException">The bytes are truncated.</exception>
    public static byte[] Cut(IStoredBytes bytes, out IStoredBytes rest)
    {
        Span<byte> length = stackalloc byte[(int)Math.Min(sizeof(int), bytes.Length)];
        bytes.Read(0, length);
        var total = SavedBytes(length);
        if (total > bytes.Length)
        {
            throw new InvalidDataException("the snapshot's list of members is truncated");
        }

        var members = new byte[total];
        bytes.Read(0, members);
        rest = new StoredTail(bytes, total);
        return members;
    }

    private static void WriteBlock(IBufferWriter<byte> output, ReadOnlySpan<byte> block)
    {
        BinaryPrimitives.WriteInt32LittleEndian(output.GetSpan(sizeof(int)), block.Length);
        output.Advance(sizeof(int));
        output.Write(block);
    }

    private void RememberPlaces(MemberInfo former)
    {
        if (!former.Votes)
        {
            return;
        }

        var places = former
            .Addresses.Select(address => Endpoints.ToPeer(address, former.Peer))
            .Where(static place => !place.Peer.IsNone)
            .ToArray();
        _places = [.. _places.Except(places).Concat(places).TakeLast(Limits.PlacesMax)];
        Invariant.Check(_places.Length <= Limits.PlacesMax);
    }

    private static void WriteNumbers(IBufferWriter<byte> output, IEnumerable<ulong> numbers)
    {
        var block = new ArrayBufferWriter<byte>();
        foreach (var number in numbers)
        {
            BinaryPrimitives.WriteUInt64LittleEndian(block.GetSpan(sizeof(ulong)), number);
            block.Advance(sizeof(ulong));
        }

        WriteBlock(output, block.WrittenSpan);
    }

    private static ulong[] ReadNumbers(ref ReadOnlySpan<byte> bytes)
    {
        var block = ReadBlock(ref bytes);
        var numbers = new ulong[block.Length / sizeof(ulong)];
        for (var i = 0; i < numbers.Length; i++)
        {
            numbers[i] = BinaryPrimitives.ReadUInt64LittleEndian(block[(i * sizeof(ulong))..]);
        }

        return block.Length % sizeof(ulong) == 0 ? numbers : throw new InvalidDataException("the snapshot's list of numbers is truncated");
    }

    private static ReadOnlySpan<byte> ReadBlock(ref ReadOnlySpan<byte> bytes)
    {
        if (!BinaryPrimitives.TryReadInt32LittleEndian(bytes, out var length) || (uint)length > bytes.Length - sizeof(int))
        {
            throw new InvalidDataException("the snapshot's list of members is truncated");
        }

        var total = sizeof(int) + length;
        var block = bytes[sizeof(int)..total];
        bytes = bytes[total..];
        return block;
    }
}
