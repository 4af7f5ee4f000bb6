using Wetware.Fuzz.Log;
using Wetware.Raft.Log;
using Wetware.Testing.Disks;

namespace Wetware.Raft.Tests.Log;

/// <summary>A log had the terms 1, 3 and 4. It has lost the batch in which its second entry replaced one of term 2.</summary>
public sealed class EntryRepairTests
{
    private readonly SimulatedDisk _disk = new(1) { IsPrompt = true };

    /// <summary>"other" is the log of the other member, with one digit for the term of each entry.</summary>
    [Theory]
    [InlineData(1, "134", 0, true)]
    [InlineData(2, "13", 2, true)]
    [InlineData(2, "13", 1, false)]
    [InlineData(1, "13", 2, false)]
    [InlineData(2, "12", 1, false)]
    [InlineData(1, "125", 3, false)]
    public void A_copy_is_taken_only_if_both_logs_have_a_later_entry_or_have_committed_it(
        ulong commit,
        string other,
        ulong otherCommit,
        bool isTaken
    )
    {
        var ranges = other
            .Select(static (term, i) => new TermRange(new((ulong)(term - '0')), new((ulong)i + 1), new((ulong)i + 1)))
            .ToArray();
        using (var log = OpenDamaged(commit))
        {
            var group = log.Group(new(1));
            group.DoubtBehindLost();
            var repair = group.Repair()!;
            repair.Learn(new(default, new(otherCommit), ranges));
            Assert.False(repair.TryRestore(group.ReadStored(new(2))!.Value));
            Assert.Equal((isTaken, false), (repair.TryRestore(Logs.Entry(ranges[1].Term.Value, 2)), repair.HasRestored));
            log.Commit();
            Assert.Equal((isTaken, 1UL), (repair.HasRestored, group.LastIndex.Value));
        }

        using var again = WriteAheadLog.Open(_disk, Logs.Small);
        Assert.Equal(isTaken ? "134" : "1", string.Concat(Logs.Dump(again.Group(new(1))).Select(static entry => entry.Term)));
    }

    [Fact]
    public void An_entry_from_a_leader_ends_the_repair()
    {
        using var log = OpenDamaged(commit: 1);
        var group = log.Group(new(1));
        group.DoubtBehindLost();
        var repair = group.Repair()!;
        repair.Learn(new(default, default, [new(new(3), new(2), new(2)), new(new(4), new(3), new(3))]));
        group.Append(5, 2, 2);
        Assert.False(repair.TryRestore(Logs.Entry(3, 2)));
        Assert.False(group.Repair()!.TryRestore(Logs.Entry(4, 3)));
    }

    [Fact]
    public void A_later_commit_index_in_the_state_file_does_not_vouch_for_the_replaced_entry()
    {
        using var log = OpenDamaged(commit: 3, writesStateFile: true);
        Assert.True(log.Group(new(1)) is { SlotBatch: > 0, HardState.Commit.Value: 3 });
        Assert.Equal(1UL, log.Group(new(1)).LastIndex.Value);
    }

    private WriteAheadLog OpenDamaged(ulong commit, bool writesStateFile = false)
    {
        // Each start begins a new segment. When this empty segment is deleted later, the log writes its state file.
        WriteAheadLog.Open(_disk, Logs.Small).Dispose();
        ulong lost;
        using (var log = WriteAheadLog.Open(_disk, Logs.Small))
        {
            var group = log.Group(new(1));
            group.Append([Logs.Entry(1, 1), Logs.Entry(2, 2)]);
            group.SetHardState(new(new(2), default, new(1)));
            log.Commit();
            group.Append(3, 2, 2);
            lost = log.OpenBatch;
            log.Commit();
            group.Append(4, 3, 3);
            group.SetHardState(new(new(4), default, new(commit)));
            log.Commit();
            if (writesStateFile)
            {
                log.Room.Reclaim();
            }
        }

        Assert.True(Logs.TryLose(_disk, lost));
        return WriteAheadLog.Open(_disk, Logs.Small);
    }
}
