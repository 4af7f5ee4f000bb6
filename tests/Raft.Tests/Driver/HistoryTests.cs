using Wetware.Linearizability;
using Wetware.Raft.Log;

namespace Wetware.Raft.Tests.Driver;

/// <summary>An operator copies, restores and wipes folders, and reuses addresses. The group keeps one history.</summary>
public class HistoryTests
{
    private readonly SimGroup _group = new(new(Testing.Property.Seed()));

    private SimHost Holder => _group.Hosts[0];

    private SimHost Copied => _group.Hosts[1];

    private SimHost Behind => _group.Hosts[2];

    [Theory]
    [InlineData(false, false, 0)]
    [InlineData(false, false, 300)]
    [InlineData(true, true, 0)]
    [InlineData(true, true, 300)]
    public void An_old_copy_waits_for_the_voter_that_has_what_it_lacks(bool isOfVolume, bool isSeenFurther, int ticksAlone)
    {
        RollBack(isOfVolume, isSeenFurther);
        _group.Run(ticksAlone);
        Behind.Start();
        for (var starts = 0; starts < 2; starts++)
        {
            _group.Run(300, load: 0.1);
            Assert.Null(_group.Leader);
            Assert.Contains(
                "is a copy, which may lack acknowledged commands, so it waits for m0",
                Copied.Replica!.Obstacle,
                StringComparison.Ordinal
            );

            // The evidence outlasts a restart, although the stamp is renewed.
            Copied.Kill(losesPower: true);
            Copied.Start();
        }

        _group.Settle();
        _group.Judge();
    }

    [Fact]
    public void A_snapshot_of_a_volume_that_no_running_voter_has_seen_further_on_is_not_detected()
    {
        RollBack(isOfVolume: true, isSeenFurther: false);
        Behind.Record = Copied.Record = [.. _group.Record[..^1]];
        Copied.Kill(losesPower: false);
        Copied.Start();
        Behind.Start();
        _group.RunUntil(() => _group.Leader is not null, "an election");
    }

    [Fact]
    public void A_recovery_gives_up_the_awaited_voter_and_stops_it_if_it_returns()
    {
        RollBack(isOfVolume: false, isSeenFurther: true);
        Copied.Kill(losesPower: false);
        Behind.Record = Copied.Record = [.. _group.Record[..^1]];
        Behind.Recover();
        Copied.Founders = [];
        Copied.Wipe();
        Copied.Start();
        Assert.Equal(CallOutcome.Known, _group.Await(_group.Change(Behind, Copied, adds: true)));
        Commit(Copied);

        Holder.MayBeSuperseded = true;
        Holder.Start();
        _group.RunUntil(() => Holder.Refusal is not null, "the stop of the old group's member");
        Assert.Contains("was recovered from this member's group", Holder.Refusal, StringComparison.Ordinal);
        Commit(Behind);
    }

    [Fact]
    public void A_group_that_was_recovered_twice_stops_the_first_one()
    {
        _group.Settle();
        Array.ForEach(_group.Hosts, host => host.Kill(losesPower: false));
        Behind.Recover();
        Commit(Behind);
        Behind.Recover();
        Commit(Behind);

        Holder.MayBeSuperseded = true;
        Holder.Start();
        _group.RunUntil(() => Holder.Refusal is not null, "the stop of the first group's member");
        Commit(Behind);
    }

    [Fact]
    public void A_recovery_keeps_a_command_whose_commit_the_survivor_has_not_heard_of()
    {
        _group.Settle();
        var leader = _group.Leader!;
        var survivor = _group.Voters.First(host => host != leader);
        var others = _group.Voters.Except([leader, survivor]).ToList();
        others.ForEach(host => host.Kill(losesPower: true));
        var call = _group.Propose(leader)!;
        _group.Network.IsCut = (from, _) => from == leader.Address && call.Outcome is not null;
        Assert.Equal(CallOutcome.Known, _group.Await(call));
        leader.Kill(losesPower: true);

        survivor.Recover();
        Assert.Equal(call.Value, survivor.Machine.Values[0]);
        Commit(survivor);
        _group.Judge();
    }

    [Fact]
    public void Moved_folders_need_no_operator_and_are_trusted_again_afterwards()
    {
        _group.Settle();
        foreach (var host in _group.Hosts[..3])
        {
            host.Kill(losesPower: false);
        }

        Array.ForEach(_group.Hosts[..3], host => host.Copy(isOfVolume: false)());
        _group.Settle();
        _group.Run(50);
        ResumeTwoOfThree();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_copy_of_the_only_voter_leads_unless_a_later_member_runs(bool hasGrown)
    {
        var group = new SimGroup(new(Testing.Property.Seed(), Founders: 1));
        group.Settle();
        var first = group.Hosts[0];
        var putBack = first.Copy(isOfVolume: false);
        if (hasGrown)
        {
            Assert.All(group.Hosts[1..3], host => Assert.Equal(CallOutcome.Known, group.Await(group.Change(first, host, adds: true))));
            group.Settle();
            group.Hosts[2].Kill(losesPower: true);
        }

        first.Kill(losesPower: true);
        group.Run(50);
        putBack();
        group.RunUntil(() => group.Await(group.Read(first)) == CallOutcome.Known, "a read");
        group.Settle();
        group.Judge();
    }

    [Theory]
    [InlineData("intact")]
    [InlineData("missing")]
    [InlineData("damaged")]
    public void Without_evidence_two_of_three_resume_after_a_power_cut(string stamp)
    {
        _group.Settle();
        _group.Run(60, load: 0.5);
        ResumeTwoOfThree(() =>
        {
            if (stamp == "missing")
            {
                Copied.Disk.Delete(FileNames.Stamp);
            }
            else if (stamp == "damaged")
            {
                Copied.Disk.CorruptAt(FileNames.Stamp, 5);
            }
        });
    }

    [Fact]
    public void A_second_group_at_the_address_of_a_voter_stops_when_it_meets_the_first()
    {
        _group.Settle();
        Array.ForEach(_group.Hosts, host => host.Kill(losesPower: false));
        Holder.Wipe();
        (Holder.Founders, Holder.Record, Holder.MayBeSuperseded) = (["m0"], [], true);
        Holder.Start();
        Commit(Holder);

        Copied.Start();
        Behind.Start();
        _group.RunUntil(() => Holder.Refusal is not null, "the stop of the second group");
        Assert.Contains("is older, and has a member at m0", Holder.Refusal, StringComparison.Ordinal);
        Commit(Copied);

        _group.Network.IsCut = (_, _) => true;
        Holder.Start();
        Assert.Contains("start the member again with no Members", Holder.Refusal, StringComparison.Ordinal);

        Holder.Wipe();
        (Holder.Founders, Holder.Record) = ([], _group.Record);
        _group.Settle();
        Assert.Equal(3, _group.Voters.Length);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void All_members_of_a_second_group_stop_and_either_advice_works(bool joins)
    {
        _group.Settle();
        Array.ForEach(_group.Hosts, host => host.Kill(losesPower: false));
        var second = _group.Hosts[2..];
        List<long> record = [];
        foreach (var host in second)
        {
            host.Wipe();
            (host.Founders, host.Record, host.MayBeSuperseded) = (["m2", "m3", "m4"], record, true);
            host.Start();
        }

        Commit(Behind);
        _group.Network.Loss = 0.2;
        Holder.Start();
        Copied.Start();
        _group.RunUntil(() => second.All(host => host.Refusal is not null), "the stop of the second group");
        Assert.All(second, host => Assert.Contains("is older, and has a member at m2", host.Refusal, StringComparison.Ordinal));
        _group.Network.Heal();
        Commit(Holder);

        if (joins)
        {
            foreach (var host in second)
            {
                host.Wipe();
                (host.Founders, host.Record) = ([], _group.Record);
                host.Start();
                Assert.Equal(CallOutcome.Known, _group.Await(_group.Change(Holder, host, adds: true)));
            }

            _group.Settle();
            Assert.Equal(5, _group.Voters.Length);
            return;
        }

        Assert.Equal(CallOutcome.Known, _group.Await(_group.Change(Holder, Behind, adds: false)));
        _group.Run(10);
        foreach (var host in second)
        {
            host.Disk.Delete("superseded");
            host.Start();
        }

        _group.Run(50);
        Array.ForEach(_group.Hosts, Commit);
    }

    [Fact]
    public void A_group_that_is_added_to_another_by_mistake_goes_on()
    {
        _group.Settle();
        var other = _group.Hosts[3];
        other.Wipe();
        (other.Founders, other.Record) = (["m3"], []);
        other.Start();
        Commit(other);
        Assert.NotEqual(CallOutcome.Known, _group.Await(_group.Change(Holder, other, adds: true)));
        Commit(other);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public void A_member_at_a_retired_address_joins_no_group_that_its_list_does_not_name(int first)
    {
        _group.Settle();
        var fresh = _group.Hosts[2..];
        Array.ForEach(fresh, host => host.Wipe());
        List<long> record = [];
        foreach (var host in fresh[first..].Concat(fresh[..first]))
        {
            (host.Founders, host.Record) = (["m2", "m3", "m4"], record);
            host.Start();
            _group.Run(30);
        }

        Assert.Equal(CallOutcome.Failed, _group.Await(_group.Read(Behind)));
        Assert.Contains("remove this address from that one", Behind.Replica!.Obstacle, StringComparison.Ordinal);
        Assert.Equal(["m0", "m1", "m2"], Holder.Replica!.Voters);

        Assert.Equal(CallOutcome.Known, _group.Await(_group.Change(Holder, Behind, adds: false)));
        Behind.Kill(losesPower: false);
        _group.Run(10);
        Behind.Start();
        Commit(Behind);
        Assert.Equal(["m2", "m3", "m4"], Behind.Replica!.Voters);
    }

    private void Commit(SimHost host) => _group.RunUntil(() => _group.Await(_group.Propose(host)) == CallOutcome.Known, "a commit");

    /// <summary>Leaves only the copied member running. It and the holder have acknowledged a command that its copy lacks.</summary>
    private void RollBack(bool isOfVolume, bool isSeenFurther)
    {
        _group.Settle();
        _group.Run(50);
        var putBack = Copied.Copy(isOfVolume);
        if (isSeenFurther)
        {
            Commit(Holder);
            _group.Run(50);
        }

        Behind.Kill(losesPower: true);
        _group.Run(50);
        Commit(Holder);
        Holder.Kill(losesPower: true);
        Copied.Kill(losesPower: true);
        _group.Run(10);
        putBack();
    }

    private void ResumeTwoOfThree(Action? meanwhile = null)
    {
        Array.ForEach(_group.Hosts, host => host.Kill(losesPower: true));
        meanwhile?.Invoke();
        Copied.Start();
        Behind.Start();
        Commit(Copied);
        _group.Judge();
    }
}
