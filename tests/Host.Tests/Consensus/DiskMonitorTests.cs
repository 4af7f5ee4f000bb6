using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Host.Consensus.Alarms;
using Wetware.Raft.Log;

namespace Wetware.Host.Tests.Consensus;

public sealed class DiskMonitorTests
{
    private readonly DiskMonitor _disk = new(NullLogger.Instance);

    [Fact]
    public void An_alarm_ends_only_when_marginal_room_has_lasted()
    {
        for (var i = 0; i < 3; i++)
        {
            Assert.Equal(DiskFault.Full, After(1, LogSpace.Full));
            Assert.Equal(DiskFault.Full, After(DiskMonitor.RecoveryTicks - 1, LogSpace.Enough));
        }

        Assert.Equal(DiskFault.None, After(1, LogSpace.Enough));
    }

    [Fact]
    public void Ample_room_ends_an_alarm_at_once_and_marginal_room_starts_none()
    {
        Assert.Equal(DiskFault.Full, After(1, LogSpace.Full));
        Assert.Equal(DiskFault.None, After(1, LogSpace.Enough, isMarginal: false));
        Assert.Equal(DiskFault.None, After(1, LogSpace.Enough));
    }

    private DiskFault After(int ticks, LogSpace space, bool isMarginal = true)
    {
        for (var i = 0; i < ticks; i++)
        {
            _disk.Tick(isWriting: false);
        }

        _disk.Look(space, isMarginal);
        return _disk.Trouble;
    }
}
