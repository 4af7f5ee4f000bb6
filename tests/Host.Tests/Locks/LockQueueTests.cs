using FsCheck.Fluent;
using Wetware.Client;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;
using Wetware.Testing;

namespace Wetware.Host.Tests.Locks;

/// <summary>Locks with more waiters than each of them reads.</summary>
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
    [InlineData(1)]
    [InlineData(3)]
    [InlineData(LockLimits.WatchedMax + 1)]
    public async Task Each_release_admits_the_next_waiter_while_older_holders_stay(int permits)
    {
        using var lab = new LockLab();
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
