using FsCheck;
using FsCheck.Fluent;
using Property = Wetware.Testing.Property;

namespace Wetware.Raft.Tests.Driver;

public class FaultProgramTests
{
    [Fact]
    public void Histories_are_linearizable_and_disks_stay_bounded_under_all_faults() =>
        Property.Check(FaultPrograms.All, program => new FaultPrograms(program, []).Run(), cases: 30);

    [Fact]
    [Long]
    public void So_are_those_of_many_more_programs() =>
        Property.Check(FaultPrograms.All, program => new FaultPrograms(program, []).Run(), cases: 2000);

    [Fact]
    [Long]
    public void The_programs_reach_the_rare_events()
    {
        HashSet<string> marks = [];
        foreach (var program in FaultPrograms.All.Generator.Sample(150, new Rnd(1), 100))
        {
            new FaultPrograms(program, marks).Run();
        }

        string[] events =
        [
            "a command is Known",
            "a command is Failed",
            "a command is Unknown",
            "Proposals is repeated",
            "Chunk is repeated",
            "a snapshot takes several chunks",
            "the power fails inside an operation",
            "a disk is wiped",
            "folder is a copy",
            "a damaged folder is replaced",
            "damage is found while running",
            "will be fetched from the leader",
            "a flipped bit was corrected",
        ];
        Assert.All(events, one => Assert.Contains(marks, mark => mark.Contains(one, StringComparison.Ordinal)));
    }

    [Fact]
    public void The_judge_notices_disks_that_forget_what_they_have_synced()
    {
        var group = new SimGroup(new(Seed: 1));
        group.Settle();
        var copies = Array.ConvertAll(group.Hosts, host => host.Disk.List().ToDictionary(name => name, host.Disk.Contents));
        group.Await(group.Propose(group.Hosts[0]));
        foreach (var (host, copy) in group.Hosts.Zip(copies))
        {
            host.Kill(losesPower: true);
            host.Disk.Restore(copy);
            host.Start();
        }

        group.Await(group.Read(group.Hosts[0]));
        Assert.Throws<Linearizability.LinearizabilityException>(group.Judge);
    }
}
