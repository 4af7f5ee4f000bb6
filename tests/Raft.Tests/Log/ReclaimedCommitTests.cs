using Wetware.Fuzz.Log;
using Wetware.Raft.Log;
using Wetware.Testing.Disks;

namespace Wetware.Raft.Tests.Log;

/// <summary>
/// A log has written its entries 1 to 3 again, and has lost a later batch. The record of its commit index is in an older segment than the
/// copies, and that segment is deleted.
/// </summary>
public sealed class ReclaimedCommitTests
{
    private readonly SimulatedDisk _disk = new(1) { IsPrompt = true };

    public enum Rewrite
    {
        Moved,
        FromLeader,
        Refilled,
        FromMember,
    }

    public static MatrixTheoryData<Rewrite, ulong> Cases => new(Enum.GetValues<Rewrite>(), [0, 2, 3]);

    [Theory]
    [MemberData(nameof(Cases))]
    public void Each_start_keeps_exactly_the_committed_entries(Rewrite rewrite, ulong commit)
    {
        Write(commit, losesEntries: rewrite != Rewrite.Moved);
        WriteAgainAndLoseNextBatch(rewrite);
        using (var log = Open())
        {
            Assert.Equal(commit, log.Group(new(1)).LastIndex.Value);
            log.Group(new(1)).SetHardState(new(new(1), default, new(3)));
            log.Commit();
            Assert.Equal(1, log.Room.Reclaim());
        }

        using var again = Open();
        Assert.Equal((1UL, commit), (again.Recovery.LostBatches, (ulong)Logs.Dump(again.Group(new(1))).Count));
    }

    private WriteAheadLog Open() => WriteAheadLog.Open(_disk, Logs.Small);

    private void Write(ulong commit, bool losesEntries)
    {
        ulong batch;
        using (var log = Open())
        {
            var group = log.Group(new(1));
            group.Append(1, 1, 3);
            batch = log.OpenBatch;
            log.Commit();
            group.SetHardState(new(new(1), default, new(commit)));
            log.Commit();

            // The next start copies this last batch to its new segment.
            group.Append(1, 4, 4);
            log.Commit();
        }

        Assert.True(!losesEntries || Logs.TryLose(_disk, batch));
    }

    private void WriteAgainAndLoseNextBatch(Rewrite rewrite)
    {
        ulong batch;
        using (var log = Open())
        {
            WriteAgain(log, rewrite);
            log.Commit();
            batch = log.OpenBatch;
            for (var index = 5UL; index <= 6; index++)
            {
                log.Group(new(1)).Append(1, index, index);
                log.Commit();
            }
        }

        Assert.True(Logs.TryLose(_disk, batch));
    }

    private static void WriteAgain(WriteAheadLog log, Rewrite rewrite)
    {
        var group = log.Group(new(1));
        switch (rewrite)
        {
            case Rewrite.Moved:
                Assert.True(log.Room.MoveOldest());
                break;
            case Rewrite.FromLeader:
                group.Append(1, 1, 4);
                break;
            case Rewrite.Refilled:
                group.DoubtBehindLost();
                group.Append(1, 1, 4);
                break;
            default:
                var repair = group.Repair()!;
                repair.Learn(new(default, default, [new(new(1), new(1), new(4))]));
                Assert.All<ulong>([1, 2, 3], index => Assert.True(repair.TryRestore(Logs.Entry(1, index))));
                break;
        }
    }
}
