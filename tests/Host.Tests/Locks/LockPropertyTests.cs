using FsCheck.Fluent;
using Wetware.Client;
using Wetware.Testing;

namespace Wetware.Host.Tests.Locks;

/// <summary>
/// Random programs of clients that acquire and release a lock, lose their connections and lose replies, while time passes.
/// </summary>
public class LockPropertyTests
{
    private const int Clients = 5;

    private enum Verb
    {
        Acquire,
        Release,
        Cut,
        LoseReplies,
        Mend,
        Wait,
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void No_more_clients_than_permits_believe_that_they_hold_the_lock(int permits)
    {
        Verb[] verbs = [Verb.Acquire, Verb.Acquire, Verb.Wait, .. Enum.GetValues<Verb>()];
        var steps = from verb in Gen.Elements(verbs) from client in Gen.Choose(0, Clients - 1) select (verb, client);
        Property.Check(steps, program => Task.Run(() => RunAsync(program, permits)).GetAwaiter().GetResult(), cases: 60, steps: 60);
    }

    private static async Task RunAsync((Verb Verb, int Client)[] program, int permits)
    {
        using var lab = new LockLab();
        lab.Apply(Protocol.Queues.QueueCommand.RaiseLevel(Protocol.ClusterLevel.Max));
        using var stop = new CancellationTokenSource();
        var (options, judge) = (new LockOptions { Permits = permits, TimeToLive = TimeSpan.FromSeconds(1) }, lab.Connect().Locks);
        var clients = Enumerable.Range(0, Clients).Select(_ => lab.Connect()).ToArray();
        var (requests, all) = (new Task<LockHandle>?[Clients], new List<Task<LockHandle>>());
        foreach (var (verb, index) in program)
        {
            var (client, request) = (clients[index], requests[index]);
            switch (verb)
            {
                case Verb.Acquire when request is null or { IsFaulted: true }:
                    all.Add(requests[index] = client.Locks.AcquireAsync("job", options, stop.Token));
                    break;
                case Verb.Release when request is { IsCompletedSuccessfully: true }:
                    await (await request).DisposeAsync();
                    requests[index] = null;
                    break;
                case Verb.Cut or Verb.LoseReplies or Verb.Mend:
                    (client.IsCut, client.LosesReplies) = (verb == Verb.Cut, verb == Verb.LoseReplies);
                    break;
                case Verb.Wait:
                    lab.Advance(0.3 * (index + 1));
                    break;
            }

            // Waiters are granted the lock on other threads. So read the grants before the holders: a grant in between only adds a holder.
            await Task.Yield();
            var granted = await Task.WhenAll(all.Where(static one => one.IsCompletedSuccessfully).ToArray());
            var holders = await judge.GetHoldersAsync("job", stop.Token);
            Assert.InRange(holders.Count, 0, permits);
            Assert.All(granted.Where(static one => one.IsHeld), one => Assert.Contains(one.Lease, holders));
            Assert.Distinct(granted.Select(static one => one.FencingToken));
            // Grants follow the order of fencing tokens: at most permits - 1 current holders have a lower token than any grant.
            Assert.All(granted, one => Assert.InRange(holders.Count(other => other.FencingToken < one.FencingToken), 0, permits - 1));
        }

        await stop.CancelAsync();
        await ((Task)Task.WhenAll(all)).ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext
        );
    }
}
