using Wetware.Fuzz.Log;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Format;
using Wetware.Testing.Disks;

namespace Wetware.Raft.Tests.Log;

public sealed class LogArgumentTests
{
    [Fact]
    public void Each_null_argument_is_named()
    {
        using var log = WriteAheadLog.Open(new SimulatedDisk(1), Logs.Small);
        var (group, store) = (log.Group(new(1)), log.Snapshots);
        Action[] calls =
        [
            () => WriteAheadLog.Open(null!, Logs.Small).Dispose(),
            () => WriteAheadLog.ReadIdentity(null!),
            () => group.Entries(default, default, 0, null!),
            () => group.CompactUnder(null!),
            () => group.Install(null!),
            () => group.Offer(null!),
            () => store.Open(group.Id, null!).Dispose(),
            () => store.CorrectBits(group.Id, null!),
            () => store.Prune(null!),
            () => store.Drop(group.Id, null!),
        ];
        Assert.All(calls, call => Assert.Throws<ArgumentNullException>(call));
    }

    [Fact]
    public void An_attachment_is_not_framed_without_its_data() =>
        Assert.Throws<ArgumentOutOfRangeException>(() => new BackupAttachment(new(10, 0)).Frame(SnapshotHeader.Bytes, [], new byte[1]));
}
