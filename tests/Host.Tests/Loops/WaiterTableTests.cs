using Microsoft.Extensions.Time.Testing;
using Wetware.Host.Platform.Loops;

namespace Wetware.Host.Tests.Loops;

public sealed class WaiterTableTests
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);
    private readonly FakeTimeProvider _time = new();
    private readonly WaiterTable<string> _table;

    public WaiterTableTests() => _table = new(_time);

    [Fact]
    public void Each_new_item_wakes_the_oldest_waiter_of_its_key()
    {
        Task[] waiters = [.. "aaab".Select(key => _table.Add(key.ToString())!.Value.Task)];
        Assert.Equal([true, false, false, false], Wake(1));
        Assert.Equal([true, false, false, false], Wake(1));
        Assert.Equal([true, false, false, false], Wake(0));
        Assert.Equal([true, true, false, false], Wake(1));
        Assert.Equal([true, true, true, false], Wake(null));

        bool[] Wake(ulong? available)
        {
            _table.Wake("a", available);
            return [.. waiters.Select(static waiter => waiter.IsCompleted)];
        }
    }

    [Fact]
    public async Task A_waiter_wakes_only_when_its_condition_holds()
    {
        var offset = 0;
        Assert.True(await WaitAsync("a", () => offset >= 0));
        var (far, near, other) = (WaitAsync("a", () => offset >= 2), WaitAsync("a", () => offset >= 1), WaitAsync("b", null));
        offset = 1;
        _table.WakeAll();
        Assert.Equal((true, true), (await near, await other));
        _time.Advance(Minute);
        Assert.False(await far);
        Assert.False(_table.HasWaiters);
    }

    [Fact]
    public async Task A_waiter_that_has_timed_out_or_is_cancelled_takes_no_item()
    {
        using var stop = new CancellationTokenSource();
        var (late, cancelled) = (WaitAsync("a", null), _table.WaitAsync(Task.FromResult(_table.Add("a")), 2 * Minute, stop.Token));
        _time.Advance(Minute);
        var patient = WaitAsync("a", null);
        await stop.CancelAsync();
        Assert.False(await late);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);
        _table.Wake("a", available: 1);
        Assert.False(_table.HasWaiters);
        Assert.True(await patient);
    }

    private Task<bool> WaitAsync(string key, Func<bool>? condition) =>
        _table.WaitAsync(Task.FromResult(_table.Add(key, condition)), Minute, TestContext.Current.CancellationToken);
}
