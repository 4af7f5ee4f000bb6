using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Tests.Queues;

namespace Wetware.Host.Tests.Locks;

/// <summary>Locks through the session of a real node.</summary>
public class NodeLockTests(QueueNode fixture) : IClassFixture<QueueNode>
{
    /// <summary>So long that no renewal and no expiry falls into a test.</summary>
    private static readonly LockOptions s_options = new() { TimeToLive = TimeSpan.FromHours(1) };

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private WetwareSession Session => fixture.Node.Session;

    [Fact]
    public async Task Concurrent_callers_take_turns_with_growing_tokens()
    {
        var (tokens, inside) = (new List<ulong>(), 0);
        await Task.WhenAll(Enumerable.Range(0, 24).Select(_ => Task.Run(TakeTurnAsync, Stop)));
        Assert.Equal(tokens.Distinct().Order(), tokens);
        Assert.Equal(24, tokens.Count);

        async Task TakeTurnAsync()
        {
            var held = await Session.Locks.AcquireAsync("turns", s_options, Stop);
            Assert.Equal(1, Interlocked.Increment(ref inside));
            tokens.Add(held.FencingToken);
            await Task.Yield();
            Interlocked.Decrement(ref inside);
            await held.ReleaseAsync(Stop);
        }
    }

    /// <summary>A test cluster renews all locks early like this after a jump of its clock.</summary>
    [Fact]
    public async Task A_renewal_out_of_turn_finds_the_lost_locks()
    {
        var all = Session.Queues.Commands.Held = new();
        await using var kept = await Session.Locks.AcquireAsync("kept", s_options, Stop);
        await using var broken = await Session.Locks.AcquireAsync("broken", s_options, Stop);
        await Session.Locks.ReleaseAsync("broken", broken.Lease.Id, Stop);
        await all.RenewAsync();
        Assert.Equal((false, true), (kept.Lost.IsCancellationRequested, broken.Lost.IsCancellationRequested));
    }

    [Fact]
    public async Task A_transaction_passes_across_renewals_and_fails_without_the_lock()
    {
        var queue = await Session.Queues.OpenAsync("guarded", cancellationToken: Stop);
        var held = await Session.Locks.AcquireAsync("guard", s_options, Stop);
        var overtaken = Write("1").ExpectLock(held);
        await Session.Locks.RenewAsync("guard", held.Lease.Id, Stop);
        await overtaken.CommitAsync(Stop);
        await Write("2").ExpectLock(held.Lease).CommitAsync(Stop);
        await RefusesAsync("exists already", Write("3").ExpectLock(held).Expect("guarded", 0));

        await Session.Locks.ReleaseAsync("guard", held.Lease.Id, Stop);
        await using var next = await Session.Locks.AcquireAsync("guard", s_options, Stop);
        await RefusesAsync("lock 'guard' is lost", Write("4").ExpectLock(held));
        await RefusesAsync("lock 'guard' is lost", Write("5").ExpectLock(next.Lease with { FencingToken = held.FencingToken }));
        Assert.Equal("2"u8.ToArray(), (await Session.Keys.GetAsync("guarded", Stop))!.Value.ToArray());
        Assert.Equal(2UL, (await queue.StatsAsync(Stop)).Accepted);
        await held.DisposeAsync();
        Assert.Equal([next.Lease], await Session.Locks.GetHoldersAsync("guard", Stop));

        QueueTransaction Write(string value) =>
            Session.Queues.Transaction().Put("guarded", System.Text.Encoding.UTF8.GetBytes(value)).Publish(queue, "m"u8.ToArray());

        static async Task RefusesAsync(string text, QueueTransaction transaction)
        {
            var failure = await Assert.ThrowsAsync<WetwareException>(async () => await transaction.CommitAsync(Stop));
            Assert.Equal(FailureReason.Conflict, failure.Reason);
            Assert.Contains(text, failure.Message, StringComparison.Ordinal);
        }
    }
}
