using Wetware.Linearizability;
using Wetware.Raft.Driver;
using Wetware.Raft.Driver.Wire;

namespace Wetware.Raft.Tests.Driver;

/// <summary>The driver's rules, one at a time, in virtual time.</summary>
public class ScenarioTests
{
    private readonly SimGroup _group = new(new(Testing.Property.Seed()));

    private SimHost Follower => _group.Voters.First(host => host != _group.Leader);

    [Fact]
    public void Commands_of_a_follower_survive_the_death_of_the_leader_once_and_in_order()
    {
        _group.Settle();
        var (follower, before) = (Follower, _group.Record.Count);
        (_group.Network.Loss, _group.Network.Repetition, _group.Network.DelayMax) = (0.1, 0.5, 3);
        List<SimRequest> calls = [];
        for (var i = 0; i < 20; i++)
        {
            calls.Add(_group.Propose(follower)!);
            _group.Run(i % 2);
            if (i == 10)
            {
                _group.Leader?.Kill(losesPower: true);
                _group.Network.Loss = 0;
            }
        }

        calls.ForEach(call => _group.Await(call));
        var applied = _group.Record[before..];
        Assert.Equal(applied.Order(), applied);
        Assert.Contains(calls[^1].Value, applied);
        _group.Judge();
    }

    [Fact]
    public void A_late_copy_of_a_command_is_ignored_when_its_recipient_leads_again()
    {
        _group.Settle();
        var (first, follower) = (_group.Leader!, Follower);
        _group.Network.IsCut = (from, _) => from == first.Address;
        byte[]? copy = null;
        _group.Network.Watch = (_, frame) => copy ??= Frame.Open(frame, out var _).Kind == FrameKind.Proposals ? frame : null;
        Assert.Equal(CallOutcome.Known, _group.Await(_group.Propose(follower)));

        // The restart makes it forget which commands it has taken.
        first.Kill(losesPower: false);
        _group.Settle();
        _group.RunUntil(
            () =>
            {
                if (_group.Leader is { } other && other != first)
                {
                    other.Use(replica => replica.TryHandOver());
                    _group.Network.IsCut = (from, to) => from != first.Address && to != first.Address;
                }

                return _group.Leader == first;
            },
            "the first leader's return"
        );
        first.Use(replica => replica.Receive(copy));
        _group.Settle();
        _group.Judge();
    }

    [Fact]
    public void A_command_without_a_leader_is_dropped_and_one_that_a_lonely_leader_took_is_unknown()
    {
        _group.Settle();
        var (leader, follower) = (_group.Leader!, Follower);
        _group.Network.IsCut = (_, _) => true;
        Assert.Equal(CallOutcome.Unknown, _group.Await(_group.Propose(leader)));
        Assert.Equal(CallOutcome.Failed, _group.Await(_group.Propose(follower)));
        Assert.Equal(CallOutcome.Failed, _group.Await(_group.Read(leader)));
        Assert.Equal("this member knows no leader; 1 of 3 voters are up", leader.Replica!.Obstacle);
        _group.Settle();
        _group.Judge();
    }

    [Fact]
    public void A_group_is_founded_only_when_all_its_members_are_up()
    {
        _group.Hosts[2].Wipe();
        _group.Network.IsCut = (from, _) => from == "m2";
        Array.ForEach(_group.Hosts[..2], host => host.Wipe());
        Array.ForEach(_group.Hosts[..2], host => host.Start());
        Assert.Equal(CallOutcome.Failed, _group.Await(_group.Propose(_group.Hosts[0])));
        Assert.Contains("m2 does not answer", _group.Hosts[0].Replica!.Obstacle, StringComparison.Ordinal);
        _group.Settle();
        Assert.Equal(3, _group.Voters.Length);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_member_that_has_lost_its_folder_does_not_elect_one_that_lacks_a_command(int wiped)
    {
        _group.Settle();
        var (witness, behind) = (_group.Hosts[1 - wiped], _group.Hosts[2]);
        behind.Kill(losesPower: false);
        _group.RunUntil(() => _group.Await(_group.Propose(witness)) == CallOutcome.Known, "a commit");
        witness.Kill(losesPower: false);
        _group.Hosts[wiped].Wipe();
        _group.Hosts[wiped].Start();
        behind.Start();
        _group.Run(300, load: 0.1);
        Assert.Null(_group.Leader);
        Assert.Contains($"m{wiped} has a new folder", behind.Replica!.Obstacle, StringComparison.Ordinal);

        _group.Settle();
        Assert.Equal(3, _group.Voters.Length);
        _group.Judge();
    }

    [Fact]
    public void The_first_member_of_a_grown_group_founds_no_other_when_it_has_lost_its_folder()
    {
        var group = new SimGroup(new(Testing.Property.Seed(), Founders: 1));
        group.Settle();
        Assert.All(group.Hosts[1..3], host => Assert.Equal(CallOutcome.Known, group.Await(group.Change(group.Hosts[0], host, adds: true))));
        group.Hosts[0].Wipe();
        group.Hosts[0].Start();
        Assert.Equal(CallOutcome.Failed, group.Await(group.Read(group.Hosts[0])));
        Assert.Contains("start this member with no Members", group.Hosts[0].Replica!.Obstacle, StringComparison.Ordinal);

        group.Hosts[0].Kill(losesPower: false);
        group.Hosts[0].Founders = [];
        group.Settle();
        Assert.Equal(["m0", "m1", "m2"], group.Hosts[0].Replica!.Voters);
        group.Judge();
    }

    [Fact]
    public void All_members_are_replaced_under_load_including_the_leader()
    {
        _group.Settle();
        foreach (var (host, adds) in new[] { (3, true), (4, true), (0, false), (1, false), (2, false) })
        {
            var change = _group.Change(_group.Hosts[host == 3 ? 1 : 3], _group.Hosts[host], adds);
            _group.Run(10, load: 0.5);
            Assert.Equal(CallOutcome.Known, _group.Await(change));
        }

        _group.Settle();
        Assert.Equal(["m3", "m4"], _group.Leader!.Replica!.Voters);
        _group.Judge();
    }

    [Fact]
    public void No_change_of_members_costs_the_quorum()
    {
        _group.Settle();
        var (leader, up) = (_group.Leader!, Follower);
        var down = _group.Voters.Single(host => host != leader && host != up);
        down.Kill(losesPower: false);
        _group.Hosts[3].Kill(losesPower: false);
        Assert.Equal(CallOutcome.Unknown, _group.Await(_group.Change(leader, up, adds: false)));
        Assert.Equal(CallOutcome.Unknown, _group.Await(_group.Change(leader, _group.Hosts[3], adds: true)));
        Assert.Equal(CallOutcome.Known, _group.Await(_group.Propose(leader)));
        Assert.Equal(3, _group.Voters.Length);

        _group.Settle();
        Assert.Equal(_group.Hosts[..4].Where(host => host != up), _group.Voters);
        Assert.Equal(CallOutcome.Failed, _group.Propose(up)!.Outcome);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_member_whose_disk_has_zeroed_the_end_of_its_log_does_not_start(bool stopsGracefully)
    {
        var group = new SimGroup(new(Testing.Property.Seed(), SnapshotEntries: ulong.MaxValue));
        group.Settle();
        var host = group.Hosts[1];
        var command = group.Propose(host, extraBytes: 20)!;
        Assert.Equal(CallOutcome.Known, group.Await(command));
        if (stopsGracefully)
        {
            host.Use(replica => replica.Sync());
        }
        else
        {
            group.Run(2 * DriverLimits.ElectionTicks);
        }

        host.Kill(losesPower: true);
        var payload = Ledger.Command(0, command.Value, 20);
        var name = host.Disk.List().Last(name => host.Disk.Contents(name).AsSpan().IndexOf(payload) >= 0);
        var bytes = host.Disk.Contents(name);
        bytes.AsSpan(bytes.AsSpan().IndexOf(payload) / 512 * 512).Clear();
        host.Disk.Replace(name, bytes);
        Assert.Contains("move the folder away", Assert.Throws<Core.StorageException>(host.Start).Message, StringComparison.Ordinal);

        host.Wipe();
        group.Settle();
        Assert.Equal(3, group.Voters.Length);
    }

    [Fact]
    public void The_last_member_and_a_stranger_cannot_be_removed()
    {
        var group = new SimGroup(new(Seed: 1, Founders: 1));
        group.Settle();
        Assert.Equal(CallOutcome.Failed, group.Await(group.Change(group.Hosts[0], group.Hosts[0], adds: false)));
        Assert.Equal(CallOutcome.Failed, group.Await(group.Change(group.Hosts[0], group.Hosts[4], adds: false)));
    }

    [Fact]
    public void A_leader_replaces_its_damaged_snapshot_for_a_member_that_needs_it()
    {
        var group = new SimGroup(new(Seed: 1, SnapshotEntries: ulong.MaxValue, PaddingBytes: 200_000));
        group.Settle();
        var leader = group.Leader!;
        var behind = group.Voters.First(host => host != leader);
        behind.Kill(losesPower: false);
        group.Run(600, load: 0.6);
        group.Run(5);
        var snapshot = leader.Disk.List().Single(name => name.EndsWith(".snapshot", StringComparison.Ordinal));
        leader.Disk.CorruptAt(snapshot, 150_000);
        group.Settle();
        Assert.Contains(leader.Warnings, warning => warning.Contains("a new one is taken", StringComparison.Ordinal));
    }

    [Fact]
    public void The_disk_stays_bounded_under_a_long_load_and_many_restarts()
    {
        var group = new SimGroup(new(Testing.Property.Seed(), SnapshotEntries: ulong.MaxValue));
        group.Settle();
        for (var i = 0; i < 60; i++)
        {
            group.Hosts[0].Kill(losesPower: i % 2 == 0);
            group.Hosts[0].Start();
            group.Run(10, load: i < 40 ? 0.7 : 0);
            Assert.All(group.Hosts, host =>
                Assert.InRange(host.Disk.List().Count(name => name.EndsWith(".log", StringComparison.Ordinal)), 1, 12)
            );
        }

        Assert.InRange(group.Record.Count, 1000, int.MaxValue);
        group.Judge();
    }
}
