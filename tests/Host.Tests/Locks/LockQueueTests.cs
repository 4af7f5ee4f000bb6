using FsCheck.Fluent;
using Wetware.Client;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;
using Wetware.Testing;

namespace Wetware.Host.Tests.Locks;

/// <summary>Locks with so many waiters that each waiter reads only a part of the queue.</summary>
public class LockQueueTests
{
    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    [Fact]
    public void The_window_of_a_ticket_is_its_part_of_the_plain_list() =>
        Property.Check(
            Gen.Choose(0, 999),
            static program => Task.Run(() => RunAsync(program)).GetAwaiter().GetResult(),
            cases: 15,
            steps: 80
        );

    [Theory]
    [InlineData(1, 5)]
    [InlineData(3, 5)]
    [InlineData(17, 4)]
    [InlineData(17, 5)]
    public async Task Each_release_admits_the_next_waiter_while_older_holders_stay(int permits, int level)
    {
        using var lab = new LockLab();
        lab.Apply(QueueCommand.RaiseLevel(level));
        var locks = lab.Connect().Locks;
        var requests = Enumerable
            .Range(0, permits + 12)
            .Select(_ => locks.AcquireAsync("job", new() { Permits = permits }, Limit))
            .ToArray();
        for (var newest = permits - 1; newest < requests.Length; newest++)
        {
            await using var held = await requests[newest].WaitAsync(TimeSpan.FromMinutes(1), Limit);
            Assert.DoesNotContain(requests[(newest + 1)..], static later => later.IsCompleted);
        }
    }

    [Fact]
    public async Task A_waiter_of_a_large_semaphore_hears_nothing_before_its_turn()
    {
        const int Permits = 20;
        using var lab = new LockLab();
        lab.Apply(QueueCommand.RaiseLevel(5));
        var store = lab.Connect().Locks.StoreOf("job");
        var tickets = new List<Ticket>();
        for (var i = 0; i < 3 * Permits; i++)
        {
            tickets.Add(await store.AddAsync($"{i:x32}", new() { Permits = Permits }));
        }

        var watch = QueueQuery.Changes(KeyNames.Encode(store.Prefix), tickets[^1].Token + 1) with { Window = (tickets[^1].Token, Permits) };
        foreach (var ticket in tickets[..^Permits])
        {
            Assert.True(lab.Ask(watch) is { Status: QueueStatus.Ok, Keys.Count: 0 });
            await store.RemoveAsync(ticket.Lease.Id, Limit);
        }

        Assert.Equal(QueueStatus.Compacted, lab.Ask(watch).Status);
    }

    private static async Task RunAsync(int[] program)
    {
        using var lab = new LockLab();
        var store = lab.Connect().Locks.StoreOf("job");
        foreach (var (step, choice) in program.Index())
        {
            var options = new LockOptions { TimeToLive = TimeSpan.FromSeconds(1 + (choice % 7)) };
            await store.AddAsync($"{choice:x16}{step:x16}", options);
            var all = (await store.ListAsync(Limit)).Tickets.Values.OrderBy(static one => one.Token).ToArray();
            var own = all[choice % all.Length];
            var (window, _) = await store.ListAsync(own.Token, ahead: 2, Limit);
            Assert.Equal(all.Where(one => one.Token <= own.Token).TakeLast(3), window.Values.OrderBy(static one => one.Token));
            lab.Apply(
                (choice % 3) switch
                {
                    0 => own.Write,
                    1 => QueueCommand.Transact(QueueOperation.Delete(KeyNames.Encode(own.Key))),
                    _ => Ticket.New(GroupInfo.First, "job/nested", own.Lease.Id, options).Write,
                }
            );
            lab.Advance(0.1);
        }
    }
}
