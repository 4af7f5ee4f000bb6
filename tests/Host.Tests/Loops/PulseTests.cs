using Microsoft.Extensions.Time.Testing;
using Wetware.Core.Threading;
using Wetware.Host.Platform.Loops;

namespace Wetware.Host.Tests.Loops;

/// <summary>Periodic background work whose waits are ended by the ticks of the Raft loop. The clock starts at a whole minute.</summary>
public sealed class PulseTests
{
    private readonly FakeTimeProvider _clock = new();
    private readonly Pulse _pulse;

    public PulseTests() => _pulse = new(_clock, Guard.Unowned);

    [Fact]
    public void While_the_loop_ticks_its_ticks_end_all_waits_together()
    {
        _pulse.Tick();
        var (first, slow) = (Next(seconds: 1), Next(seconds: 2));
        Tick(afterMilliseconds: 400);
        var second = Next(seconds: 1);
        Tick(afterMilliseconds: 400);
        _clock.Advance(TimeSpan.FromMilliseconds(300));
        Assert.False(first.IsCompleted || second.IsCompleted);

        _pulse.Tick();
        Assert.Equal((true, true, false), (first.IsCompleted, second.IsCompleted, slow.IsCompleted));
        Tick(afterMilliseconds: 900);
        Assert.True(slow.IsCompleted);
    }

    [Fact]
    public void When_the_ticks_stop_one_wait_is_late_and_the_others_are_on_time()
    {
        _pulse.Tick();
        var late = Next(seconds: 1);
        _clock.Advance(TimeSpan.FromSeconds(4));
        Assert.True(late.IsCompleted);

        var next = Next(seconds: 1);
        _clock.Advance(TimeSpan.FromMilliseconds(999));
        Assert.False(next.IsCompleted);
        _clock.Advance(TimeSpan.FromMilliseconds(1));
        Assert.True(next.IsCompleted);
    }

    [Fact]
    public void A_canceled_wait_ends_no_other()
    {
        using var stop = new CancellationTokenSource();
        var (canceled, other) = (_pulse.NextAsync(TimeSpan.FromSeconds(1), stop.Token), Next(seconds: 1));
        stop.Cancel();
        Assert.Equal((true, false), (canceled.IsCanceled, other.IsCompleted));
        Tick(afterMilliseconds: 1_000);
        Assert.True(other.IsCompletedSuccessfully);
    }

    private Task Next(int seconds) => _pulse.NextAsync(TimeSpan.FromSeconds(seconds), CancellationToken.None);

    private void Tick(int afterMilliseconds)
    {
        _clock.Advance(TimeSpan.FromMilliseconds(afterMilliseconds));
        _pulse.Tick();
    }
}
