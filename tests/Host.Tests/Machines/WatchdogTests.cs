using Microsoft.Extensions.Time.Testing;
using Wetware.Core.Threading;
using Wetware.Host.Services.Machines.Runner;

namespace Wetware.Host.Tests.Machines;

public sealed class WatchdogTests
{
    [Theory]
    [InlineData(0, 0, (int)MachineLiveness.Hung)]
    [InlineData(0, 1, (int)MachineLiveness.Stalled)]
    [InlineData(1, 0, (int)MachineLiveness.Lagging)]
    public void Long_work_hangs_only_if_it_applies_and_saves_nothing(uint commands, int savedBytes, int expected)
    {
        var clock = new FakeTimeProvider();
        var ticks = 0U;
        using var mailbox = new MachineMailbox(() => (++ticks * commands, ticks * savedBytes), static _ => { }, clock, Guard.Unowned);
        var query = QueryJob.Rent([], default);
        mailbox.Add(new(1), 1, []);
        mailbox.Add(query, 0);
        Assert.NotNull(mailbox.Take());
        for (var i = 0; i < 25; i++)
        {
            Assert.Equal(i < 4, mailbox.Liveness == MachineLiveness.Current);
            clock.Advance(MachineWatchdog.Interval);
        }

        Assert.Equal(((MachineLiveness)expected, commands == 0), (mailbox.Liveness, query.Task.IsCompleted));
        mailbox.Add(new(2), 1, []);
        Assert.NotNull(mailbox.Take());
        Assert.Equal(MachineLiveness.Current, mailbox.Liveness);
    }
}
