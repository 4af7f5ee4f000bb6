using Wetware.Client;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Tests.Queues;

public sealed class CommandWindowTests
{
    private const int Window = 1_024;

    private ulong _opened;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact(Timeout = 60_000)]
    public async Task Each_freed_place_goes_to_the_first_caller_that_still_waits()
    {
        var (sessions, place) = await FullAsync();
        using var cancel = new CancellationTokenSource();
        var canceled = sessions.TakeAsync(cancel.Token).AsTask();
        var waiters = Take(sessions, 200);
        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => canceled);
        for (; waiters.Count > 0; waiters.RemoveAt(0))
        {
            sessions.Release(place);
            Assert.Same(waiters[0], await Task.WhenAny(waiters).WaitAsync(TestContext.Current.CancellationToken));
            place = place with { Number = place.Number + QueueLimits.SessionWindow };
            Assert.Equal(place, await waiters[0]);
        }
    }

    [Fact(Timeout = 60_000)]
    public async Task Waiters_get_a_new_session_for_a_forgotten_one()
    {
        var (sessions, place) = await FullAsync();
        var last = _opened;
        var waiter = sessions.TakeAsync(TestContext.Current.CancellationToken);
        sessions.Forget(place.Session);
        sessions.Release(place);
        Assert.Equal(last + 1, (await waiter).Session.Id);
    }

    [Fact(Timeout = 60_000)]
    public async Task A_failed_opening_fails_all_waiters_and_no_later_caller()
    {
        var first = new TaskCompletionSource<ulong>();
        var sessions = new CommandSessions(() => _opened++ == 0 ? first.Task : Task.FromResult(7UL), places: 1);
        var waiters = Take(sessions, 3);
        first.SetException(new TimeoutException());
        await Assert.AllAsync(waiters, static waiter => Assert.ThrowsAsync<TimeoutException>(() => waiter));
        Assert.Equal(7UL, (await sessions.TakeAsync(TestContext.Current.CancellationToken)).Session.Id);
    }

    private static List<Task<CommandSessions.Place>> Take(CommandSessions sessions, int count) =>
        [.. Enumerable.Range(0, count).Select(_ => sessions.TakeAsync(Stop).AsTask())];

    private async Task<(CommandSessions Sessions, CommandSessions.Place First)> FullAsync()
    {
        var sessions = new CommandSessions(() => Task.FromResult(++_opened), QueueLimits.SessionWindow);
        var places = await Task.WhenAll(Take(sessions, Window));
        Assert.Distinct(places);
        return (sessions, places[0]);
    }
}
