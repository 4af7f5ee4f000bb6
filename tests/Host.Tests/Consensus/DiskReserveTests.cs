using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Core;
using Wetware.Host.Consensus.Alarms;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Consensus.Proposals;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Raft;
using Wetware.Raft.Log;

namespace Wetware.Host.Tests.Consensus;

/// <summary>Which commands a leader of three takes as disks fill, and which entries a follower stores. A purge is the last to go.</summary>
public sealed class DiskReserveTests : IDiskState
{
    private const long VoteBytes = 256 << 10;
    private const long ClearBytes = 2 << 20;
    private const int CommandBytes = 100;

    private readonly StubState _state = new();
    private readonly NodeId[] _followers;
    private readonly Members _members;
    private readonly DiskReserve _reserve;

    public DiskReserveTests()
    {
        var lab = MemberLab.Founded(3);
        lab.Elect(0);
        _followers = [lab[1].Id, lab[2].Id];
        _members = new(new(1), lab[0].Raft, new(), MemberLab.Policy, NullLogger.Instance);
        _reserve = new(lab[0].Id, _state, this, _members);
        lab.Tick();
        _members.Quorum.Tick();
    }

    LogSpace IDiskState.Space => Space;

    DiskFault IDiskState.Trouble => Trouble;

    public long ReserveBytes { get; private set; } = 64 << 20;

    public bool IsTight { get; private set; }

    public bool IsMakingRoom { get; private set; }

    private LogSpace Space { get; set; }

    private DiskFault Trouble { get; set; }

    private string Accepted =>
        string.Join(' ', Enum.GetValues<SpaceEffect>().Where(effect => _reserve.WhyNot(CommandOf(effect), CommandBytes) is null));

    [Fact]
    public void The_leaders_own_disk_refuses_one_kind_of_command_after_another()
    {
        Assert.Equal(("Fills Consumes Moves Drains Clears", false, long.MaxValue), (Accepted, _reserve.IsInUse, _reserve.BurstBytesMax));
        (Trouble, Space, IsTight) = (DiskFault.Full, LogSpace.Short, true);
        Assert.Equal(("Consumes Moves Drains Clears", true, true), (Accepted, _reserve.IsInUse, _reserve.IsFull));
        Assert.Equal(ReserveBytes / 4, _reserve.BurstBytesMax);
        Space = LogSpace.Full;
        ReserveBytes = ClearBytes + CommandBytes + 1;
        Assert.Equal("Drains Clears", Accepted);
        ReserveBytes--;
        Assert.Equal(("Clears", false), (Accepted, _reserve.IsSpent));
        ReserveBytes = ClearBytes;
        Assert.True(_reserve.IsSpent);
        ReserveBytes = VoteBytes + CommandBytes + 1;
        Assert.Equal("Clears", Accepted);
        ReserveBytes--;
        Assert.Equal("", Accepted);
    }

    [Fact]
    public void A_disk_that_hangs_refuses_all_and_is_not_called_full()
    {
        (Trouble, IsMakingRoom) = (DiskFault.Stalled, true);
        Assert.Equal(("", false), (Accepted, _reserve.IsFull));
        Assert.False(_reserve.WillHaveRoom(CommandOf(SpaceEffect.Clears)));
        ReserveBytes = 0;
        Assert.False(_reserve.IsSpent);
    }

    [Fact]
    public void Only_a_command_that_adds_nothing_is_worth_a_retry_while_a_snapshot_makes_room()
    {
        Trouble = DiskFault.Full;
        Assert.False(_reserve.WillHaveRoom(CommandOf(SpaceEffect.Drains)));
        IsMakingRoom = true;
        Assert.True(_reserve.WillHaveRoom(CommandOf(SpaceEffect.Drains)));
        Assert.False(_reserve.WillHaveRoom(CommandOf(SpaceEffect.Fills)));
    }

    [Fact]
    public void The_disks_of_a_majority_leave_room_for_a_purge_when_their_reserves_are_spent()
    {
        Report(DiskFault.Full, _followers[0]);
        Assert.Equal(("Fills Consumes Moves Drains Clears", false), (Accepted, _reserve.IsInUse));
        Report(DiskFault.Full, _followers[1]);
        Assert.Equal(("Consumes Moves Drains Clears", true, true), (Accepted, _reserve.IsInUse, _reserve.IsFull));
        _members.Quorum.HearSpent(_followers[0], isSpent: true);
        Assert.Equal("Consumes Moves Drains Clears", Accepted);
        _members.Quorum.HearSpent(_followers[1], isSpent: true);
        Assert.Equal("Clears", Accepted);
        Report(DiskFault.Stalled, _followers);
        Assert.Equal(("", false), (Accepted, _reserve.IsFull));
    }

    [Fact]
    public void A_lack_of_memory_on_any_member_refuses_what_adds_data()
    {
        _reserve.IsFollowerFull = true;
        Assert.Equal(("Moves Drains Clears", true, true), (Accepted, _reserve.IsInUse, _reserve.IsFull));
        _state.MemoryRefusal = "own";
        Assert.Equal("own", _reserve.WhyNot(CommandOf(SpaceEffect.Fills), CommandBytes));
    }

    [Fact]
    public void A_full_follower_stores_new_data_only_if_a_purge_may_wait_behind_it()
    {
        Space = LogSpace.Full;
        Assert.True(_reserve.HasRoomFor(Append(commit: 0, SpaceEffect.Drains, SpaceEffect.Clears)));
        Assert.False(_reserve.HasRoomFor(Append(commit: 0, SpaceEffect.Fills, SpaceEffect.Clears)));
        _reserve.IsNeeded = true;
        Assert.True(_reserve.HasRoomFor(Append(commit: 1, SpaceEffect.Fills, SpaceEffect.Clears)));
        Assert.False(_reserve.HasRoomFor(Append(commit: 2, SpaceEffect.Fills, SpaceEffect.Clears)));
    }

    [Fact]
    public void A_follower_keeps_room_for_its_votes()
    {
        ReserveBytes = VoteBytes + EntryHeader.Bytes + CommandBytes;
        Assert.True(_reserve.HasRoomFor(Append(commit: 0, SpaceEffect.Fills)));
        IsTight = true;
        Assert.False(_reserve.HasRoomFor(Append(commit: 0, SpaceEffect.Clears)));
        ReserveBytes++;
        Assert.True(_reserve.HasRoomFor(Append(commit: 0, SpaceEffect.Fills)));
        ReserveBytes = 0;
        Assert.True(_reserve.HasRoomFor(Append(commit: 0)));
    }

    private static byte[] CommandOf(SpaceEffect effect) => [(byte)effect, .. new byte[CommandBytes - 1]];

    private static Message Append(ulong commit, params SpaceEffect[] effects) =>
        new()
        {
            Type = MessageType.MsgApp,
            Commit = new(commit),
            Entries = effects
                .Select(
                    static (effect, i) =>
                        new Entry(
                            new(1),
                            new((ulong)i + 1),
                            EntryType.Normal,
                            (byte[])[.. new byte[EntryHeader.Bytes], .. CommandOf(effect)]
                        )
                )
                .ToArray(),
        };

    private void Report(DiskFault fault, params NodeId[] members)
    {
        Array.ForEach(members, member => _members.Hear(member, fault));
        _members.Quorum.Tick();
    }
}
