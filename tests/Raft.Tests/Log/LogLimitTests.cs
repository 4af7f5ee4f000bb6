using Wetware.Core;
using Wetware.Fuzz.Log;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Format;
using Wetware.Testing.Disks;

namespace Wetware.Raft.Tests.Log;

/// <summary>Both sides of each limit on arguments and stored numbers.</summary>
public sealed class LogLimitTests
{
    [Theory]
    [InlineData(8 * 512, 512, true)]
    [InlineData(7 * 512, 512, false)]
    [InlineData(8 * 512, 256, false)]
    [InlineData(8 * 768, 768, false)]
    [InlineData(5000, 512, false)]
    [InlineData(1 << 30, 1 << 16, true)]
    [InlineData(1 << 30, 1 << 17, false)]
    [InlineData((1 << 30) + 512, 512, false)]
    public void Sizes_are_checked(int segment, int sector, bool isValid)
    {
        Assert.Equal(isValid, !TrialFailure.Throws<ArgumentOutOfRangeException>(() => LogLimits.Check(segment, sector)));
        var stored = new IdentityFile(Logs.Identity, segment, sector).Encode();
        Assert.Equal(isValid, !TrialFailure.Throws<LogFormatException>(() => IdentityFile.Decode(stored)));
    }

    [Fact]
    public void Invalid_arguments_are_refused()
    {
        using var log = WriteAheadLog.Open(new SimulatedDisk(1), Logs.Small);
        var (group, store) = (log.Group(new(1)), log.Snapshots);
        Action[] calls =
        [
            () => WriteAheadLog.Open(null!, Logs.Small),
            () => WriteAheadLog.Open(new SimulatedDisk(1), null!),
            () => WriteAheadLog.Open(new SimulatedDisk(1), Logs.Small with { SectorBytes = 256 }),
            () => WriteAheadLog.ReadIdentity(null!),
            () => log.RaiseFormat(IdentityFile.VersionMax + 1),
            () => group.Entries(default, default, 0, null!),
            () => group.Append(1, 1, 1, log.EntryBytesMax + 1),
            () => group.CompactUnder(null!),
            () => group.Install(null!),
            () => group.Offer(null!),
            () => store.Open(group.Id, null!),
            () => store.Open(group.Id, new(default, default)),
            () => store.CorrectBits(group.Id, null!),
            () => store.Drop(group.Id, null!),
            () => store.Prune(null!),
        ];
        Assert.All(calls, call => Assert.ThrowsAny<ArgumentException>(call));
    }

    [Fact]
    public void An_entry_outside_the_log_may_be_a_configuration_change()
    {
        using var log = WriteAheadLog.Open(new SimulatedDisk(1), Logs.Small);
        var group = log.Group(new(1));
        group.Append(1, 1, 4);
        group.Compact(new(2));
        Assert.Equal([1UL, 2, 5, 5, 5, 6], Enumerable.Range(1, 6).Select(from => group.FindConfChange(new((ulong)from), new(9)).Value));
    }

    [Theory]
    [InlineData(LogLimits.IndexMax, LogLimits.IndexMax, true)]
    [InlineData(LogLimits.IndexMax + 1, 0, false)]
    [InlineData(0, LogLimits.IndexMax + 1, false)]
    public void Stored_indexes_are_checked_in_slots_and_in_records(ulong offset, ulong commit, bool opens)
    {
        var (withSlot, sector) = (new SimulatedDisk(1), new byte[512]);
        WriteAheadLog.Open(withSlot, Logs.Small).Dispose();
        var withRecord = withSlot.Copy(1);
        new StateSlot { Offset = new(offset), HardState = new(default, default, new(commit)) }.Write(
            sector,
            StateSlot.Salt(Logs.Identity.Incarnation)
        );
        withSlot.Replace(FileNames.State, sector);
        using (var log = WriteAheadLog.Open(withRecord, Logs.Small))
        {
            log.Group(new(1)).SetHardState(new(default, default, new(Math.Max(offset, commit))));
            log.Commit();
        }

        Assert.All([new WatchedDisk(withSlot, 1), new WatchedDisk(withRecord, 1)], disk =>
        {
            Assert.Equal(opens, !TrialFailure.Throws<LogFormatException>(() => WriteAheadLog.Open(disk, Logs.Small).Dispose()));
            Assert.Equal(0, disk.OpenFiles);
            disk.Lock(FileNames.Lock).Dispose();
        });
    }

    [Theory]
    [InlineData(8 * 512, 512)]
    [InlineData(8 * 4096, 4096)]
    [InlineData(1 << 20, 512)]
    [InlineData((1 << 20) + 512, 512)]
    public void The_largest_entry_survives_a_restart(int segment, int sector)
    {
        var (disk, options) = (new SimulatedDisk(1, sector), Logs.Small with { SegmentBytes = segment, SectorBytes = sector });
        using (var log = WriteAheadLog.Open(disk, options))
        {
            log.Group(new(1)).Append(1, 1, 1, log.EntryBytesMax);
            log.Commit();
        }

        using var again = WriteAheadLog.Open(disk, options);
        Assert.Equal([(1UL, 1UL, again.EntryBytesMax)], Logs.Dump(again.Group(new(1))));
    }

    [Fact]
    public void A_snapshot_keeps_the_most_nodes_in_every_role()
    {
        var nodes = ConfState.OfVoters([.. Enumerable.Range(1, LogLimits.ConfStateNodesMax).Select(id => new NodeId((ulong)id))]).Voters;
        var members = new ConfState
        {
            Voters = nodes,
            VotersOutgoing = nodes,
            Learners = nodes,
            LearnersNext = nodes,
            Witnesses = nodes,
        };
        var header = new SnapshotHeader(new(1), new(new(1), new(1), members), 0, 0, IsComplete: true);
        Assert.True(SnapshotHeader.TryRead(header.Encode(), out var read) && read.Metadata.ConfState.IsEquivalentTo(members));
    }
}
