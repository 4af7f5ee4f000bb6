using Wetware.Fuzz.Log;
using Wetware.Raft.Log;
using Wetware.Testing.Disks;

namespace Wetware.Raft.Tests.Log;

public sealed class RestoredEntryTests
{
    [Fact]
    public void A_restored_entry_can_be_read_before_its_flush()
    {
        var disk = new SimulatedDisk(1);
        using (var first = WriteAheadLog.Open(disk, Logs.Small))
        {
            first.Group(new(1)).Append(1, 1, 1);
            first.Commit();
        }

        var (name, at) = Logs.Find(disk, Logs.Entry(1, 1).Data);
        disk.CorruptAt(name, at);
        using var log = WriteAheadLog.Open(disk, Logs.Small);

        log.Group(new(1)).Append(1, 1, 1);

        Assert.Single(Logs.Dump(log.Group(new(1))));
    }
}
