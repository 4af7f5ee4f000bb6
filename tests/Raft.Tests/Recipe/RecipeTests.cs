using FsCheck.Fluent;
using Wetware.Raft.Log;
using Wetware.Samples.RawCounter;
using Wetware.Testing;

namespace Wetware.Raft.Tests.Recipe;

/// <summary>Runs the loops that the guide teaches and has taught, as they are, under kills and damage.</summary>
public class RecipeTests
{
    private const int ManyChunks = (2 * LogLimits.SnapshotChunkBytes) + 100;

    [Theory]
    [InlineData(1, 0UL, false)]
    [InlineData(1, 4UL, true)]
    public void The_released_loop_survives_a_kill_at_each_file_operation(int members, ulong kept, bool losesPower) =>
        KillAtEachStep(seed => Released(members, new(Kept: kept, StateBytes: ManyChunks), seed), members - 1, losesPower);

    [Theory]
    [Medium]
    [InlineData(0, 0UL, true)]
    [InlineData(1, 2UL, true)]
    [InlineData(2, 0UL, false)]
    [InlineData(2, 2UL, true)]
    public void So_does_each_of_three_members(int victim, ulong kept, bool losesPower) =>
        KillAtEachStep(seed => Released(3, new(Kept: kept, StateBytes: ManyChunks), seed), victim, losesPower);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_guides_loop_survives_a_kill_at_each_file_operation(bool losesPower) =>
        KillAtEachStep(seed => Sample(3, seed), victim: 2, losesPower);

    [Fact]
    public void Generated_loops_lose_nothing_and_apply_nothing_twice() =>
        Property.Check(
            from seed in Gen.Choose(0, int.MaxValue)
            from members in Gen.Elements(1, 3)
            from entries in Gen.Choose(1, 9)
            from kept in Gen.Choose(0, 6)
            from bytes in Gen.Elements(8, ManyChunks)
            from victim in Gen.Choose(0, members - 1)
            from step in Gen.Choose(0, 300)
            from losesPower in Gen.Elements(false, true)
            select (seed, members, Choices: new RecipeChoices((ulong)entries, (ulong)kept, bytes), victim, step, losesPower),
            one =>
            {
                var group = Released(one.members, one.Choices, (ulong)one.seed);
                group.KillAt(one.victim, one.step, one.losesPower);
                Live(group, one.victim);
            },
            cases: 100
        );

    [Fact]
    public void The_released_loop_frees_its_disk()
    {
        var group = Released(1, new());
        group.StartAll();
        for (var i = 0; i < 30; i++)
        {
            group.Add(0, bytes: 10_000);
            Assert.InRange(group.Disks[0].List().Count(name => FileNames.TrySegment(name, out _)), 1, 8);
        }

        group.Converge();
    }

    [Fact]
    public void Restarts_without_a_snapshot_do_not_fill_the_disk()
    {
        var group = Released(1, new(SnapshotEntries: 1000));
        for (var i = 0; i < 30; i++)
        {
            group.Start(0);
            group.Add(0);
            group.Kill(0);
            Assert.InRange(group.Disks[0].List().Count(name => FileNames.TrySegment(name, out _)), 1, 6);
        }

        group.Converge();
    }

    [Fact]
    public void A_late_copy_of_a_forwarded_proposal_is_ignored_also_after_restarts_and_elections()
    {
        var group = Released(3, new());
        group.Converge();
        for (var round = 0; round < 9; round++)
        {
            var before = group.Applied;
            group.Add((group.Leader + 1) % 3);
            Assert.NotEqual(before, group.Applied);
            if (round % 3 == 0)
            {
                group.Kill(group.Leader);
            }
            else
            {
                group.Members[(group.Leader + 1) % 3]!.Node.TransferLeader(RecipeGroup.Id((group.Leader + 1) % 3));
            }

            group.Converge();
            group.Forwarded.ToList().ForEach(copy => group.Members[copy.To.Value - 1]!.Node.Step(copy));
            group.Converge();
        }
    }

    [Fact]
    public void Forwarded_proposals_may_overtake_each_other()
    {
        var group = Released(3, new());
        group.Converge();
        var follower = group.Isolated = (group.Leader + 1) % 3;
        for (var i = 0; i < 5; i++)
        {
            group.Add(follower);
        }

        foreach (var copy in Enumerable.Reverse(group.Forwarded).Concat(group.Forwarded).ToList())
        {
            Assert.Equal(StepResult.Ok, group.Members[group.Leader]!.Node.Step(copy));
        }

        group.Converge();
        Assert.Equal(0b01_01_01_01_01, group.Applied);
    }

    /// <summary>Two members acknowledge commands that the third lacks. One of the two is damaged, and the other is down.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Damage_anywhere_in_a_log_loses_no_acknowledged_command(int damagedSectors)
    {
        var (found, sectors) = (0, RecipeGroup.SegmentBytes / 512);
        for (var sector = 1; sector < 3 * sectors; sector++)
        {
            var group = Released(3, new(SnapshotEntries: 1000), (ulong)sector);
            group.Converge();
            var (leader, damaged) = (group.Leader, (group.Leader + 1) % 3);
            group.Isolated = (leader + 2) % 3;
            for (var i = 0; i < 4; i++)
            {
                group.Add(leader);
            }

            group.Kill(leader);
            group.Kill(damaged);
            group.Isolated = -1;
            var disk = group.Disks[damaged];
            var name = disk.List().Where(name => FileNames.TrySegment(name, out _)).Order(StringComparer.Ordinal).First();
            var bytes = disk.Contents(name);
            var from = Math.Clamp(sector % sectors, 2, sectors - damagedSectors) * 512;
            if (damagedSectors == 1)
            {
                disk.CorruptSector(name, from);
            }
            else
            {
                // That can destroy a whole batch, so that the log no longer knows what it had.
                bytes.AsSpan(from, damagedSectors * 512).Fill(0xA5);
                disk.Replace(name, bytes);
            }

            found += WriteAheadLog.Open(disk.Copy(1), RecipeGroup.Options(damaged)).Group(new(1)).HasUnknown ? 1 : 0;
            group.Start(damaged);
            group.Add(damaged);
            group.Converge();
        }

        Assert.InRange(found, 5, int.MaxValue);
    }

    [Fact]
    public void The_only_voter_refuses_a_damaged_entry_and_its_advice_works()
    {
        var group = Released(1, new(SnapshotEntries: 1000));
        group.StartAll();
        for (var i = 0; i < 4; i++)
        {
            group.Add(0);
        }

        group.Kill(0);
        var disk = group.Disks[0];
        var log = WriteAheadLog.Open(disk.Copy(1), RecipeGroup.Options(0)).Group(new(1));
        var position = log.Table[new(3)];
        disk.CorruptAt(FileNames.Segment(position.Segment), position.Offset + Raft.Log.Format.RecordHeader.Bytes);
        Assert.Contains("CorrectBits", Assert.Throws<InconsistentStorageException>(() => group.Start(0)).Message, StringComparison.Ordinal);

        group.Kill(0);
        using (var damaged = WriteAheadLog.Open(disk, RecipeGroup.Options(0)))
        {
            Assert.Equal(1, damaged.Group(new(1)).CorrectBits(int.MaxValue));
        }

        group.Converge();
        Assert.Equal(0b01_01_01_01, group.Members[0]!.Value);
    }

    [Fact]
    public void A_member_that_has_stored_entries_but_not_their_term_starts_in_that_term()
    {
        var group = Released(3, new());
        group.Start(0);
        group.Kill(0);
        using (var disk = WriteAheadLog.Open(group.Disks[0], RecipeGroup.Options(0)))
        {
            disk.Group(new(1)).SetHardState(new(new(2), RecipeGroup.Id(1), new(1)));
            disk.Group(new(1)).Append([new(new(5), new(2), EntryType.Normal, default)]);
            disk.Commit();
        }

        group.Start(0);
        Assert.Equal(new(new(5), default, new(1)), group.Members[0]!.Node.HardState);
    }

    [Fact]
    public void The_guides_loop_adds_and_removes_members()
    {
        var group = Sample(3, seed: 1, others: 1);
        group.Converge();
        group.Add(0);
        group.Members[group.Leader]!.Node.ProposeConfChange(new ConfChange(ConfChangeType.AddNode, RecipeGroup.Id(3), default));
        group.Converge();
        Assert.Equal(1, group.Members[3]!.Value);

        var removed = (group.Leader + 1) % 3;
        group.Members[group.Leader]!.Node.ProposeConfChange(new ConfChange(ConfChangeType.RemoveNode, RecipeGroup.Id(removed), default));
        group.Settle();
        group.Kill(removed);
        group.Kill(group.Leader);
        group.Add(3);
        Assert.Equal(0b01_01, group.Members[3]!.Value);
    }

    [Fact]
    public void A_node_on_memory_storage_starts_from_its_snapshot_unless_it_names_an_applied_index()
    {
        var storage = new MemoryStorage();
        storage.Append([.. Enumerable.Range(1, 6).Select(index => new Entry(new(1), new((ulong)index), EntryType.Normal, default))]);
        storage.SetHardState(new(new(1), default, new(6)));
        storage.Offer(new(new(new(5), new(1), ConfState.OfVoters(RecipeGroup.Id(0))), default));
        var config = new RaftConfig
        {
            Id = RecipeGroup.Id(0),
            Storage = storage,
            Seed = 1,
        };
        Assert.Equal(5UL, new RawNode(config).Applied.Value);
        Assert.Equal(2UL, new RawNode(config with { Applied = new(2) }).Applied.Value);
    }

    private static RecipeGroup Released(int members, RecipeChoices choices, ulong seed = 1) =>
        new(members, (disk, voters, random) => new ReleasedRecipe(disk, voters!, random, choices), seed);

    private static RecipeGroup Sample(int members, ulong seed, int others = 0) =>
        new(members, (disk, voters, random) => new SampleRecipe(new Replica(disk, voters, random)), seed, others);

    private static void KillAtEachStep(Func<ulong, RecipeGroup> create, int victim, bool losesPower)
    {
        var seed = Property.Seed();
        var steps = Live(create(seed), victim);
        Assert.InRange(steps, 50, 1000);
        for (var step = 0; step < steps; step++)
        {
            var group = create(seed);
            group.KillAt(victim, step, losesPower);
            Live(group, victim);
        }
    }

    /// <summary>Runs commands, of which the last member misses some, and then restarts the victim twice.</summary>
    /// <returns>The operations of the victim's disk before those restarts.</returns>
    private static long Live(RecipeGroup group, int victim)
    {
        for (var i = 0; i < 12; i++)
        {
            group.StartAll();
            group.Isolated = i is >= 2 and < 9 && group.Members.Length > 1 ? group.Members.Length - 1 : -1;
            group.Add(i % group.Members.Length, bytes: i % 3 == 0 ? 5000 : 8);
            group.Tick();
        }

        var steps = group.Disks[victim].Steps;
        group.Disks[victim].Stepping = null;
        group.Disks[victim].CrashAtStep = -1;
        for (var restart = 0; restart < 2; restart++)
        {
            group.Converge();
            group.Kill(victim);
            group.Start(victim);
            group.Add(victim);
        }

        group.Converge();
        Assert.NotEqual(0, group.Applied);
        return steps;
    }
}
