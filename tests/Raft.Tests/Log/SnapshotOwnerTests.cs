using Wetware.Core;
using Wetware.Fuzz.Log;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Format;
using Wetware.Testing.Disks;

namespace Wetware.Raft.Tests.Log;

/// <summary>Who may write and delete the files of snapshots, and which bytes belong to them.</summary>
public sealed class SnapshotOwnerTests
{
    private static readonly GroupId s_one = new(1);

    private readonly SimulatedDisk _disk = new(1) { IsPrompt = true };

    [Fact]
    public void Each_snapshot_has_one_writer_however_often_it_is_resumed()
    {
        var store = new SnapshotStore(_disk);
        for (var turn = 0UL; turn < 9; turn++)
        {
            var metadata = At(1 + (turn % 3));
            using var writer = store.Begin(s_one, metadata);
            Assert.Throws<SnapshotBusyException>(() => store.Begin(s_one, metadata));
        }
    }

    [Theory]
    [InlineData(1, 4, false)]
    [InlineData(1, 5, false)]
    [InlineData(1, 6, true)]
    [InlineData(2, 4, true)]
    public void Pruning_keeps_the_transfers_that_can_still_be_used(ulong group, ulong index, bool stays)
    {
        using var log = WriteAheadLog.Open(_disk, Logs.Small);
        using var writer = log.Snapshots.Begin(s_one, At(5));
        log.Group(s_one).Install(writer.Complete());
        log.Snapshots.Begin(new(group), At(index)).Dispose();
        log.Snapshots.Prune(log.Group(s_one));
        Assert.Equal(stays, _disk.List().Contains(FileNames.PartialSnapshot(new(group), new(index), new(1))));
        Assert.Contains(NameOf(5), _disk.List());
    }

    [Theory]
    [InlineData(0, SnapshotHeader.Bytes / 2)]
    [InlineData(0, SnapshotHeader.Bytes)]
    public void The_parts_of_a_snapshot_with_a_damaged_header_or_table_are_no_garbage(int first, int second)
    {
        using var writer = new SnapshotStore(_disk).Begin(s_one, At(5));
        using var part = writer.WritePart(new byte[10]);
        writer.Complete();
        _disk.CorruptAt(NameOf(5), first);
        _disk.CorruptAt(NameOf(5), second);
        List<string> garbage = [];
        new SnapshotStore(_disk).Load(_disk.List(), garbage);
        Assert.DoesNotContain(Assert.Single(_disk.List(), name => FileNames.TryPart(name, out _)), garbage);
    }

    [Fact]
    public void A_closed_log_neither_creates_nor_deletes_parts()
    {
        var log = WriteAheadLog.Open(_disk, Logs.Small);
        var part = log.Snapshots.Parts.Write(new byte[10]);
        log.Dispose();
        var steps = _disk.Steps;
        part.Dispose();
        Assert.Throws<IOException>(() => log.Snapshots.Parts.Write(new byte[10]));
        Assert.Equal(steps, _disk.Steps);
    }

    [Theory]
    [InlineData(0, 10, true)]
    [InlineData(0, 0, false)]
    [InlineData(0, 9, false)]
    [InlineData(0, 11, false)]
    [InlineData(1, 10, false)]
    public void An_intact_chunk_needs_the_right_number_and_length(long number, int length, bool isRead)
    {
        var bytes = new byte[SnapshotHeader.Bytes + 100];
        SnapshotChunk.Seal(bytes.AsSpan(SnapshotHeader.Bytes), number, length);
        _disk.Replace("any", bytes);
        using var file = _disk.Open("any");
        var chunks = new SnapshotChunks(file, "any", new(s_one, At(5), 10, 0, IsComplete: true), store: null);
        Assert.Equal(isRead, !TrialFailure.Throws<LogFormatException>(() => chunks.Read(0)));
    }

    private static SnapshotMetadata At(ulong index) => new(new(index), new(1), ConfState.Empty);

    private static string NameOf(ulong index) => FileNames.Snapshot(s_one, new(index), new(1));
}
