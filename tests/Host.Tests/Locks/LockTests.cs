using System.Text;
using Microsoft.Extensions.Time.Testing;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Tests.Locks;

/// <summary>Locks on a fake clock. The time to live is 15 s: renewals come every 5 s, and a holder gives up after 12 s.</summary>
public sealed class LockTests : IDisposable
{
    private readonly LockLab _lab = new();
    private readonly CancellationTokenSource _patience = new(TimeSpan.FromMinutes(2));

    private CancellationToken Stop => _patience.Token;

    private IReadOnlyList<KeyValue> Keys => _lab.Ask(QueueQuery.List("locks/"u8.ToArray())).Keys;

    public void Dispose()
    {
        _patience.Dispose();
        _lab.Dispose();
    }

    [Fact]
    public async Task An_attempt_without_an_answer_ends_after_its_wait_and_timeout_and_leaves_nothing()
    {
        var answer = new TaskCompletionSource();
        var connection = _lab.Connect();
        connection.Delivery = answer.Task;
        var trying = connection.Locks.TryAcquireAsync("job", TimeSpan.FromSeconds(1), cancellationToken: Stop);
        _lab.Advance(5.9);
        Assert.False(trying.IsCompleted);
        _lab.Advance(0.1);
        Assert.Equal(FailureReason.Unavailable, (await Assert.ThrowsAsync<WetwareException>(() => trying)).Reason);
        answer.SetResult();
        await _lab.UntilAsync(() => Keys.Count == 0, Stop);
    }

    [Fact]
    public async Task A_release_hands_the_lock_over_in_one_commit_in_the_order_of_arrival()
    {
        var holder = await AcquireAsync(_lab.Connect());
        var waiters = Enumerable.Range(0, 4).Select(_ => AcquireAsync(_lab.Connect())).ToArray();
        foreach (var next in waiters)
        {
            var (before, earlier) = (_lab.Commits, holder);
            var wasHeld = false;
            earlier.Lost.Register(() => wasHeld = _lab.Commits == before);
            Assert.False(next.IsCompleted);
            Assert.True(await earlier.ReleaseAsync(Stop));
            holder = await next;

            Assert.Equal(1, _lab.Commits - before);
            Assert.True(wasHeld);
            Assert.True(holder.FencingToken > earlier.FencingToken);
            Assert.False(await earlier.ReleaseAsync(Stop));
        }

        await holder.DisposeAsync();
        Assert.Empty(Keys);
    }

    [Fact]
    public async Task A_dead_holder_is_told_first_and_replaced_after_its_time_to_live()
    {
        var dead = _lab.Connect();
        var holder = await AcquireAsync(dead);
        var next = AcquireAsync(_lab.Connect());
        dead.IsCut = true;

        _lab.Advance(11.9);
        Assert.False(holder.Lost.IsCancellationRequested);
        _lab.Advance(0.1);
        Assert.True(holder.Lost.IsCancellationRequested);
        Assert.Equal("no node answers", holder.RenewalFailure!.Message);
        _lab.Advance(2.9);
        Assert.Equal(2, Keys.Count);
        Assert.False(next.IsCompleted);
        _lab.Advance(0.1);
        Assert.True((await next).FencingToken > holder.FencingToken);
    }

    [Fact]
    public async Task Renewals_keep_the_token_and_a_waiter_does_not_poll()
    {
        var (holder, waiter) = (await AcquireAsync(_lab.Connect()), _lab.Connect());
        var (token, next) = (holder.FencingToken, AcquireAsync(waiter));
        _lab.Advance(60);

        Assert.True(holder.IsHeld);
        Assert.Equal(token, holder.FencingToken);
        Assert.Equal([holder.Lease], await _lab.Connect().Locks.GetHoldersAsync("job", Stop));
        Assert.Equal((1, 1, 2 + (2 * 12)), (waiter.Queries, waiter.Watches, _lab.Commits));
        await holder.DisposeAsync();
        await next;
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_short_outage_costs_nothing(bool takesEffect)
    {
        var client = _lab.Connect();
        var holder = await AcquireAsync(client);
        (client.IsCut, client.LosesReplies) = (!takesEffect, takesEffect);
        _lab.Advance(11);
        (client.IsCut, client.LosesReplies) = (false, false);
        _lab.Advance(30);
        Assert.True(holder.IsHeld);
        Assert.Null(holder.RenewalFailure);
    }

    [Fact]
    public async Task The_time_of_a_renewal_counts_from_its_request_not_from_its_reply()
    {
        var (client, delivery) = (_lab.Connect(), new TaskCompletionSource());
        var holder = await AcquireAsync(client);
        client.Delivery = delivery.Task;
        _lab.Advance(11);
        client.IsCut = true;
        delivery.SetResult();
        _lab.Advance(6);
        Assert.True(holder.Lost.IsCancellationRequested);
    }

    [Fact]
    public async Task A_paused_holder_knows_before_its_timers_run_and_cannot_renew()
    {
        var paused = new PausedClock(_lab.Time);
        var holder = await AcquireAsync(_lab.Connect(paused));
        var other = _lab.Connect();
        var next = AcquireAsync(other);
        _lab.Advance(15);
        await next;

        Assert.False(holder.Lost.IsCancellationRequested);
        Assert.False(holder.IsHeld);
        Assert.True(holder.Lost.IsCancellationRequested);
        var failure = await Assert.ThrowsAsync<WetwareException>(() => other.Locks.RenewAsync("job", holder.Lease.Id, Stop));
        Assert.Equal(FailureReason.Conflict, failure.Reason);
    }

    [Fact]
    public async Task Waiters_that_give_up_leave_nothing_and_admit_nobody_early()
    {
        var (holder, last) = (await AcquireAsync(_lab.Connect()), _lab.Connect());
        Assert.Null(await last.Locks.TryAcquireAsync("job", cancellationToken: Stop));
        using var cancel = new CancellationTokenSource();
        var cancelled = _lab.Connect().Locks.AcquireAsync("job", null, cancel.Token);
        var late = _lab.Connect().Locks.TryAcquireAsync("job", TimeSpan.FromSeconds(2), null, Stop);
        var next = AcquireAsync(last);
        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);
        _lab.Advance(2);
        Assert.Null(await late);
        await _lab.UntilAsync(() => last.Watches == 2, Stop);

        Assert.Equal(2, Keys.Count);
        Assert.False(next.IsCompleted);
        await holder.DisposeAsync();
        await next;
    }

    [Fact]
    public async Task A_request_with_an_unknown_outcome_is_withdrawn()
    {
        var client = _lab.Connect();
        client.LosesReplies = true;
        await Assert.ThrowsAsync<WetwareException>(() => AcquireAsync(client));
        Assert.Empty(Keys);
    }

    [Fact]
    public async Task A_waiter_whose_ticket_is_gone_asks_again()
    {
        var (holder, waiter) = (await AcquireAsync(_lab.Connect()), _lab.Connect());
        var next = AcquireAsync(waiter);
        _lab.Apply(QueueCommand.Transact(QueueOperation.Delete(Keys.MaxBy(static key => key.Revision).Key)));
        _lab.Advance(5);
        await _lab.UntilAsync(() => waiter.Watches == 2, Stop);
        await holder.DisposeAsync();
        Assert.Equal([(await next).Lease], await waiter.Locks.GetHoldersAsync("job", Stop));
    }

    [Fact]
    public async Task A_semaphore_admits_its_permits_and_the_smallest_number_applies()
    {
        var locks = _lab.Connect().Locks;
        var three = new LockOptions { Permits = 3 };
        LockHandle[] holders = [await Acquire(three), await Acquire(three), await Acquire(three)];
        var (fourth, alone, behind) = (Acquire(three), Acquire(LockOptions.Default), Acquire(three));
        Assert.Equal(holders.Select(static one => one.Lease), await locks.GetHoldersAsync("pool", Stop));

        await holders[1].DisposeAsync();
        holders[1] = await fourth;
        await holders[0].DisposeAsync();
        await holders[1].DisposeAsync();
        Assert.Equal([holders[2].Lease], await locks.GetHoldersAsync("pool", Stop));
        await holders[2].DisposeAsync();
        var only = await alone;
        Assert.Equal([only.Lease], await locks.GetHoldersAsync("pool", Stop));
        Assert.False(behind.IsCompleted);
        await only.DisposeAsync();
        await behind;

        Task<LockHandle> Acquire(LockOptions options) => locks.AcquireAsync("pool", options, Stop);
    }

    [Fact]
    public async Task A_lease_is_renewed_and_released_by_its_id_through_any_client()
    {
        var lease = (await _lab.Connect().Locks.TryLeaseAsync("job", cancellationToken: Stop))!;
        _lab.Advance(14);
        Assert.Equal(lease, await _lab.Connect().Locks.RenewAsync("job", lease.Id, Stop));
        _lab.Advance(14);
        Assert.Null(await _lab.Connect().Locks.TryLeaseAsync("job", cancellationToken: Stop));
        Assert.True(await _lab.Connect().Locks.ReleaseAsync("job", lease.Id, Stop));

        Assert.NotNull(await _lab.Connect().Locks.TryLeaseAsync("job", cancellationToken: Stop));
        _lab.Advance(15);
        Assert.Empty(Keys);
    }

    [Fact]
    public async Task An_observer_sees_each_leader_once()
    {
        var (first, election) = (_lab.Connect(), _lab.Connect().Locks.Election("job"));
        await using var leaders = election.ObserveAsync(Stop).GetAsyncEnumerator(Stop);
        Assert.Null(await NextAsync());
        await first.Locks.Election("job").CampaignAsync("a b", null, Stop);
        var second = election.CampaignAsync("c", null, Stop);
        Assert.Equal("a b", await NextAsync());
        _lab.Advance(20);
        Assert.Equal("a b", (await election.GetLeaderAsync(Stop))!.Owner);
        first.IsCut = true;
        _lab.Advance(15);
        Assert.Equal("c", await NextAsync());
        await (await second).DisposeAsync();
        Assert.Null(await NextAsync());

        async Task<string?> NextAsync() => await leaders.MoveNextAsync() ? leaders.Current?.Owner : "the end";
    }

    [Fact]
    public async Task A_name_that_starts_with_another_is_another_lock()
    {
        var locks = _lab.Connect().Locks;
        await locks.AcquireAsync("job/" + new string('a', 32), null, Stop);
        Assert.NotNull(await locks.TryAcquireAsync("job", cancellationToken: Stop));
    }

    /// <summary>Clients of different releases share locks.</summary>
    [Fact]
    public async Task The_format_of_a_ticket_is_fixed()
    {
        var holder = await _lab.Connect().Locks.AcquireAsync("job", new() { Owner = "a b", Permits = 2 }, Stop);
        Assert.Equal($"locks/job/{holder.Lease.Id}=0 2 15000 a b", Text());
        _lab.Advance(5);
        Assert.Equal($"locks/job/{holder.Lease.Id}=1 2 15000 a b", Text());

        string Text() => $"{Encoding.UTF8.GetString(Keys[0].Key.Span)}={Encoding.UTF8.GetString(Keys[0].Value.Span)}";
    }

    [Fact]
    public async Task Bad_input_is_named_and_leaves_nothing()
    {
        var locks = _lab.Connect().Locks;
        await RefusesAsync("name", () => locks.AcquireAsync(new string('n', 513), null, Stop));
        await RefusesAsync("owner", () => locks.AcquireAsync("job", new() { Owner = new string('o', 1025) }, Stop));
        await RefusesAsync("time to live", () => locks.AcquireAsync("job", new() { TimeToLive = TimeSpan.Zero }, Stop));
        await RefusesAsync("permit", () => locks.AcquireAsync("job", new() { Permits = 0 }, Stop));
        await RefusesAsync("wait", () => locks.TryAcquireAsync("job", TimeSpan.MaxValue, null, Stop));
        await RefusesAsync("hex digits", () => locks.ReleaseAsync("job", "../other", Stop));
        Assert.Equal(0, _lab.Commits);

        _lab.Apply(QueueCommand.Transact(QueueOperation.Put(Encoding.UTF8.GetBytes("locks/job/" + new string('0', 32)), "?"u8.ToArray())));
        await RefusesAsync("delete it", () => locks.AcquireAsync("job", null, Stop));
        Assert.Single(Keys);

        static async Task RefusesAsync(string word, Func<Task> call) =>
            Assert.Contains(word, (await Assert.ThrowsAsync<WetwareException>(call)).Message, StringComparison.Ordinal);
    }

    private Task<LockHandle> AcquireAsync(LockLab.Connection client) => client.Locks.AcquireAsync("job", null, Stop);

    /// <summary>The clock of a process that does not run: time passes, and no timer fires.</summary>
    private sealed class PausedClock(TimeProvider time) : FakeTimeProvider
    {
        public override long GetTimestamp() => time.GetTimestamp();
    }
}
