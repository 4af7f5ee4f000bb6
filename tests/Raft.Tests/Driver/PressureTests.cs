using System.Net;
using Wetware.Linearizability;
using Wetware.Raft.Driver.Links;
using Wetware.Raft.Driver.Wire;

namespace Wetware.Raft.Tests.Driver;

/// <summary>One member is slow, far away or gone. The group goes on.</summary>
public class PressureTests
{
    private readonly SimGroup _group = new(new(Testing.Property.Seed()));

    [Fact]
    public void Members_take_turns_with_slow_snapshots_while_the_others_answer()
    {
        _group.Settle();
        var voters = _group.Voters;
        Array.ForEach(voters, host => host.Disk.HoldsWork = true);
        List<SimHost> turns = [];
        while (turns.Count < 2 * voters.Length)
        {
            _group.RunUntil(
                () =>
                {
                    _ = _group.Propose(voters.First(host => !IsSaving(host)));
                    return voters.Any(IsSaving);
                },
                "a snapshot"
            );
            var saver = voters.First(IsSaving);
            var others = voters.Except([saver]).ToArray();
            for (var round = 0; round < 15; round++)
            {
                Assert.All(others, host => Assert.Equal(CallOutcome.Known, _group.Await(_group.Propose(host))));
                Assert.Equal([saver], voters.Where(IsSaving));
            }

            saver.Disk.HoldsWork = false;
            _group.RunUntil(() => !IsSaving(saver), "the end of the snapshot");
            saver.Disk.HoldsWork = true;
            turns.Add(saver);
        }

        Assert.All(voters, host => Assert.Equal(2, turns.Count(saver => saver == host)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_member_that_dies_or_hangs_in_its_turn_does_not_hold_up_the_others_for_ever(bool dies)
    {
        _group.Settle();
        var voters = _group.Voters;
        Array.ForEach(voters, host => host.Disk.HoldsWork = true);
        _group.RunUntil(() => _group.Propose(voters[0]) is not null && voters.Any(IsSaving), "a snapshot");
        var first = voters.Single(IsSaving);
        var others = voters.Except([first]).ToArray();
        if (dies)
        {
            first.Kill(losesPower: true);
        }

        _group.RunUntil(() => _group.Propose(others[0], extraBytes: dies ? 0 : 8000) is not null && others.Any(IsSaving), "another one");
    }

    [Fact]
    public void A_distant_member_catches_up_with_one_snapshot_while_the_leader_compacts()
    {
        var group = new SimGroup(
            new(Testing.Property.Seed(), Founders: 1, SnapshotEntries: 5, PaddingBytes: 128 << 10, BatchBytes: 1 << 10)
        );
        group.Settle();
        var (near, far) = (group.Hosts[0], group.Hosts[1]);
        group.Network.Latency = 5;
        _ = group.Change(near, far, adds: true);
        var start = group.Ticks;
        group.RunUntil(() => group.Propose(near) is not null && near.Replica!.Voters.Length == 2, "a second voter");

        // The 128 chunks would take 384 ticks one by one.
        Assert.InRange(group.Ticks - start, 0, 100);
        Assert.Equal(1, far.Machine.Loads);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_batch_of_slow_commands_causes_no_election(bool isOnLeader)
    {
        _group.Settle();
        var leader = _group.Leader!;
        var followers = _group.Voters.Except([leader]).ToArray();
        var slow = isOnLeader ? leader : followers[0];
        if (!isOnLeader)
        {
            followers[1].Kill(losesPower: true);
        }

        var term = leader.Replica!.State.Node.HardState.Term;
        slow.Machine.Applying = () =>
        {
            slow.IsBlocked = true;
            _group.Run(2);
            slow.IsBlocked = false;
        };
        var count = leader.Machine.Count + 25;
        for (var more = 0; more < 25; more++)
        {
            _ = _group.Propose(leader);
        }

        _group.RunUntil(() => slow.Machine.Count >= count, "the end of the batch");
        _group.Run(30);
        Assert.Equal((leader, term), (_group.Leader, leader.Replica.State.Node.HardState.Term));
    }

    [Fact]
    public void A_batch_of_slow_reads_causes_no_election()
    {
        _group.Settle();
        var leader = _group.Leader!;
        var term = leader.Replica!.State.Node.HardState.Term;
        var done = 0;
        for (var more = 0; more < 25; more++)
        {
            leader.Submit(new(RequestKind.Read, [], () => 0) { Read = ReadSlowly, Deadline = long.MaxValue });
        }

        _group.RunUntil(() => done == 25, "the end of the batch");
        _group.Run(30);
        Assert.Equal((leader, term), (_group.Leader, leader.Replica.State.Node.HardState.Term));

        long ReadSlowly()
        {
            leader.IsBlocked = true;
            _group.Run(2);
            leader.IsBlocked = false;
            return done++;
        }
    }

    [Fact]
    public void A_new_member_votes_only_once_its_machine_has_loaded_the_state()
    {
        var group = new SimGroup(new(Testing.Property.Seed(), Founders: 1));
        group.Settle();
        var (first, added) = (group.Hosts[0], group.Hosts[1]);
        added.Disk.HoldsWork = true;
        _ = group.Change(first, added, adds: true);
        group.RunUntil(() => IsSaving(added), "the load");
        group.Run(50);
        Assert.Single(first.Replica!.Voters);
        Assert.Equal(0UL, added.Replica!.State.Applied.Value);

        added.Disk.HoldsWork = false;
        group.RunUntil(() => first.Replica.Voters.Length == 2, "a second voter");
    }

    [Fact]
    public void A_member_that_was_removed_while_down_says_so_until_it_is_added_again()
    {
        _group.Settle();
        var leader = _group.Leader!;
        var gone = _group.Voters.First(host => host != leader);
        gone.Kill(losesPower: false);
        Assert.Equal(CallOutcome.Known, _group.Await(_group.Change(leader, gone, adds: false)));
        gone.Start();
        _group.Run(2);
        Assert.Equal("this member has been removed from its group", gone.Replica!.Obstacle);
        Assert.Equal(CallOutcome.Failed, _group.Propose(gone)!.Outcome);
        _group.Run(30);
        Assert.Single(gone.Warnings, warning => warning.Contains("has been removed", StringComparison.Ordinal));

        Assert.Equal(CallOutcome.Known, _group.Await(_group.Change(leader, gone, adds: true)));
        Assert.Equal(CallOutcome.Known, _group.Await(_group.Propose(gone)));
    }

    [Theory]
    [InlineData("db1", "127.0.1.1", true)]
    [InlineData("db1", "10.0.0.1", false)]
    [InlineData("localhost", "127.0.0.1", false)]
    [InlineData("127.0.1.1", "127.0.1.1", false)]
    public void A_name_that_resolves_to_loopback_is_reported(string host, string resolved, bool isReported) =>
        Assert.Equal(isReported, TcpTransport.DescribeLoopback(host, new(IPAddress.Parse(resolved), 7000)) is not null);

    private static bool IsSaving(SimHost host) => host.Replica?.Obstacle == "the state machine is in Save or Load";
}
