using Wetware.Core;
using Wetware.Fuzz.Log;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Format;
using Wetware.Testing.Disks;

namespace Wetware.Raft.Tests.Log;

public sealed class BackupFileTests : IDisposable
{
    private readonly string _path = Path.GetTempFileName();
    private readonly byte[] _attachment = FileOf(BackupAttachment.Group, 10);
    private readonly byte[] _second = FileOf(new(2), LogLimits.SnapshotChunkBytes + 10);
    private readonly byte[] _first = FileOf(new(1), 0);

    public void Dispose() => File.Delete(_path);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_whole_backup_shows_its_groups(bool hasAttachment)
    {
        byte[] bytes = [.. hasAttachment ? _attachment : [], .. _second, .. _first];
        File.WriteAllBytes(_path, bytes);
        Assert.Equal(bytes.Length, SnapshotFile.CountValidBytes(_path));
        using var backup = SnapshotFile.Open(_path);
        backup.Verify();
        Assert.Equal([2UL, 1UL], backup.Groups.Select(group => group.Group.Value));
        Assert.Equal(hasAttachment, backup.Attachment is not null);
    }

    [Fact]
    public void Any_other_is_refused_with_the_cause_and_keeps_its_valid_start()
    {
        Expect(_attachment, "has no group", _attachment.Length);
        Expect(_second, "ends after group 2", _second.Length);
        Expect(_second[..^1], "it was cut", SnapshotChunk.OffsetOf(1));
        Expect([.. _first, 0], "appended", _first.Length);
        Expect([.. _attachment[..^1], (byte)~_attachment[^1], .. _first], "damaged", SnapshotHeader.Bytes);
        Expect([.. _second[..^1], (byte)~_second[^1], .. _first], "damaged", SnapshotChunk.OffsetOf(1));
        Expect([1, 2, 3], "not a backup", 0);
        Expect(_second[..(SnapshotHeader.Bytes - 1)], "it was cut", 0);
        var header = new SnapshotHeader(new(1), new(new(1), new(1), ConfState.Empty), 0, 0, IsComplete: false);
        Expect(header.Encode(), "not a backup", 0);
        Expect((header with { IsComplete = true, DataBytes = 1, PartBytes = 1, PartCount = 1 }).Encode(), "not a backup", 0);
    }

    [Fact]
    public void An_attachment_has_no_range_outside_its_file()
    {
        var attachment = new BackupAttachment(new(10, 0));
        Assert.Throws<ArgumentOutOfRangeException>(() => attachment.DataFor(-1, 1));
        Assert.Throws<ArgumentOutOfRangeException>(() => attachment.DataFor(attachment.FileBytes, 1));
        Assert.Equal(default, attachment.DataFor(1, SnapshotHeader.Bytes - 1));
        Assert.Equal(default, attachment.DataFor(SnapshotHeader.Bytes + 1, 0));
    }

    private static byte[] FileOf(GroupId group, int bytes)
    {
        var disk = new SimulatedDisk(1);
        using var writer = new SnapshotStore(disk).Begin(group, new(new(1), new(1), ConfState.Empty));
        writer.Write(Logs.Payload(1, 1, bytes));
        writer.Complete();
        return disk.Contents(disk.List().Single());
    }

    private void Expect(byte[] bytes, string cause, long valid)
    {
        File.WriteAllBytes(_path, bytes);
        var failure = Assert.Throws<LogFormatException>(() =>
        {
            using var backup = SnapshotFile.Open(_path);
            backup.Verify();
        });
        Assert.Contains(cause, failure.Message, StringComparison.Ordinal);
        Assert.Equal(valid, SnapshotFile.CountValidBytes(_path));
    }
}
