using System.Buffers;
using Wetware.Core;
using Wetware.Fuzz.EndToEnd.Trials.Stubs;
using Wetware.Fuzz.Raft;
using Wetware.Host.Consensus.Membership;
using Wetware.Raft;
using static Wetware.Fuzz.EndToEnd.Trials.Stubs.Numbered;

namespace Wetware.Fuzz.EndToEnd.Trials.Voters;

/// <summary>The replicated list of members, and its encoding.</summary>
internal static class DirectoryTrials
{
    private const int Nodes = 70;

    /// <summary>
    /// The directory follows the Raft configuration. It remembers the members that an operator removed, and the addresses of other former
    /// voters.
    /// </summary>
    public static void MemberHistory(Trial trial)
    {
        var node = Cores.Create(ConfState.OfVoters(Self));
        var directory = DirectoryOf(1);
        var retired = new HashSet<int>();
        var places = new List<int>();
        for (var step = trial.Pick(10, 150); step > 0; step--)
        {
            var number = trial.Between(2, 26);
            var info = InfoOf(number) with { Votes = number % 9 != 0 };
            var isNew = !node.ConfState.Contains(info.Node);
            if (isNew || trial.Chance(0.3))
            {
                Apply(isNew ? ConfChangeType.AddLearnerNode : ConfChangeType.RemoveNode, info.Node, info);
                _ = isNew ? retired.Remove(number) : retired.Add(number);
            }
            else
            {
                Apply(ConfChangeType.RemoveNode, info.Node, null);
                places.Remove(number);
                places.AddRange(info.Votes ? [number] : []);
            }
        }

        // The Raft core refuses this change, because it would remove the only voter.
        Apply(ConfChangeType.RemoveNode, Self, InfoOf(1));
        Expect.Same(node.ConfState.Learners.Add(Self), directory.Members.Select(static one => one.Node));
        Expect.Same(Ids(retired), UpTo(Nodes).Where(directory.IsRetired));
        Expect.InOrder(places.TakeLast(16).Select(PinnedAddressOf), directory.Places);
        var recovered = MemberDirectory.Found(InfoOf(1), directory);
        var left = directory.Members.Where(static one => one.Votes).Select(static one => NumberOf(one.Node)).Order().Skip(1).ToList();
        Expect.InOrder(places.Except(left).Concat(left).TakeLast(16).Select(PinnedAddressOf), recovered.Places);
        for (var count = 2; count < 12; count++)
        {
            Expect.Equal((Math.Min(count, Lineage.IdsMax), Self), (recovered.Histories.Length, recovered.Members.Single().Node));
            recovered = MemberDirectory.Found(InfoOf(1), recovered);
        }

        UpTo(Nodes).ToList().ForEach(directory.Retire);
        Expect.Same(UpTo(Nodes)[^64..], UpTo(Nodes).Where(directory.IsRetired));
        Expect.Same([Self], MemberDirectory.TrackChanges(new(new(5), new(1), node.ConfState)).ConfState.Voters);

        void Apply(ConfChangeType type, NodeId id, MemberInfo? named) =>
            directory.Apply(new(default, default, EntryType.ConfChangeV2, MembershipPlanner.Change(type, id, named).Encode()), node);
    }

    /// <summary>
    /// Encoded values round-trip. Truncated data is refused, unless it ends where an earlier version of the format ended.
    /// </summary>
    public static void MemberCodecs(Trial trial)
    {
        var info = InfoOf(trial.Between(1, 200)) with { Votes = trial.Chance(), Addresses = trial.Some([AddressOf(1), AddressOf(2)]) };
        var encoded = info.Encode();
        Expect.Equal(Describe(info), Describe(MemberInfo.Decode(encoded)!));
        Expect.That(Enumerable.Range(0, encoded.Length).All(length => MemberInfo.Decode(encoded.AsSpan(0, length)) is null));
        Expect.Equal(info.Node.Value + 0xABCDEF, MemberInfo.NodeOf(info.Peer, 0xFFFF_FFAB_CDEF).Value);
        Expect.That(PeerId.TryFromBytes([0x12, 32, .. Enumerable.Repeat(byte.MaxValue, 32)], out var highest));
        Expect.Equal(ulong.MaxValue - 2, MemberInfo.NodeOf(highest, ulong.MaxValue).Value);

        var directory = trial.Chance(0.8) ? MemberDirectory.Found(info, DirectoryOf(trial.Between(0, 2))) : new();
        var others = trial.Some([201, 238, 220]).Select(InfoOf).ToList();
        others.ForEach(directory.Set);
        trial.Some(UpTo(3)).ToList().ForEach(directory.Retire);
        directory.Terms = new([3, (ulong)trial.Between(1, 9)]);
        var output = new ArrayBufferWriter<byte>();
        directory.Save(output);
        var saved = output.WrittenSpan.ToArray();
        var loaded = DirectoryOf(3);
        var tail = trial.Between(0, 1);
        loaded.Load(MemberDirectory.Cut(new BytesInMemory((byte[])[.. saved, .. new byte[tail]]), out var rest));
        Expect.Equal((Describe(directory), tail), (Describe(loaded), rest.Length));
        Expect.InOrder(others.OrderBy(static one => one.Node), others.OrderBy(one => saved.AsSpan().IndexOf(one.Encode())));
        Expect.Throws<InvalidDataException>(() =>
            MemberDirectory.Cut(new BytesInMemory(saved.AsMemory(0, trial.Pick(2, saved.Length - 1))), out _)
        );
        Expect.Throws<InvalidDataException>(() => loaded.Load(saved.AsSpan(..^1)));
        var end = saved.Length;
        foreach (
            var block in (int[])[16, directory.Places.Sum(static one => 4 + one.Bytes.Length), 8 * directory.Histories.Skip(1).Count()]
        )
        {
            end -= 4 + block;
            LoadUpTo(end);
            Expect.Throws<InvalidDataException>(() => LoadUpTo(end - 1));
        }

        void LoadUpTo(int length) => loaded.Load([.. BitConverter.GetBytes(length - 4), .. saved[4..length]]);
    }

    private static string Describe(MemberInfo info) => $"{info with { Addresses = [] }} {string.Join(' ', info.Addresses)}";

    private static string Describe(MemberDirectory one) =>
        string.Join<object>(
            ' ',
            [
                .. one.Members.Select(Describe).Order(),
                .. one.Histories,
                .. one.Places,
                .. one.Terms.Numbers,
                .. UpTo(3).Where(one.IsRetired),
            ]
        );
}
