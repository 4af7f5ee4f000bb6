using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Host.Consensus.Alarms;
using Wetware.Raft.Log;

namespace Wetware.Host.Tests.Consensus;

public class DiskMonitorTests
{
    private readonly DiskMonitor _watch = new(NullLogger.Instance);

    [Fact]
    public void A_write_without_an_end_is_trouble_until_it_ends()
    {
        Write(DiskMonitor.StalledTicks - 1);
        Assert.Equal(DiskFault.None, _watch.Trouble);
        Write(2 * DiskMonitor.StalledTicks);
        Assert.Equal(DiskFault.Stalled, _watch.Trouble);
        _watch.Written();
        Assert.Equal(DiskFault.None, _watch.Trouble);
    }

    [Fact]
    public void Many_short_writes_are_no_trouble()
    {
        for (var i = 0; i < 10; i++)
        {
            Write(DiskMonitor.StalledTicks / 2);
            _watch.Written();
            Assert.Equal(DiskFault.None, _watch.Trouble);
        }
    }

    [Fact]
    public void A_full_disk_is_trouble_until_it_has_room()
    {
        _watch.Look(LogSpace.Short);
        Assert.Equal(DiskFault.Full, _watch.Trouble);
        Write(DiskMonitor.StalledTicks);
        _watch.Written();
        Assert.Equal(DiskFault.Full, _watch.Trouble);
        _watch.Look(LogSpace.Enough);
        Assert.Equal(DiskFault.None, _watch.Trouble);
    }

    private void Write(int ticks)
    {
        for (var i = 0; i < ticks; i++)
        {
            _watch.Tick(isWriting: true);
        }
    }
}
