using System.Security.Cryptography;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Host;
using Wetware.Protocol.Queues;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>Features such as dead letters, streams, watches, locks and blobs give their usual results while nodes crash.</summary>
internal static class ServiceDrills
{
    public static Task DeadLettersAsync(Drill drill) => UnderCrashesAsync(drill, static async (_, queues) =>
        {
            var dead = await queues.OpenAsync("dead");
            var queue = await queues.OpenAsync("work", new QueueOptions(AttemptsMax: 2) { DeadLetters = dead.Name });
            await queue.PublishBatchAsync([new byte[1], new byte[2], new byte[3]], default, new() { IdempotencyKey = "batch" });
            await queue.PublishBatchAsync([new byte[1], new byte[2], new byte[3]], default, new() { IdempotencyKey = "batch" });
            await foreach (var lease in queue.ConsumeAsync().Take(6))
            {
                await lease.FailAsync("poison", TimeSpan.FromMilliseconds(100));
            }

            var letters = queues.DeadLettersOf(queue);
            Expect.Same(
                ["poison", "poison", "poison"],
                await letters.ListAsync().Select(static one => one.DeadLetter!.Error).ToListAsync()
            );
            Expect.Same([], await queues.CheckDeadLettersAsync(queue.Name));
            Expect.Equal(1, await letters.DropAsync([0]));
            Expect.Equal(2, (await letters.RetryAllAsync()).Retried);
            await queues.UpdateAsync(queue.Name, static options => options with { MessagesMax = 2 });
            await Expect.FailsAsync(FailureReason.Exhausted, queue.PublishAsync("third"u8).AsTask());
            Expect.Equal(2, await queue.PurgeAsync());
            await queues.DeleteAsync(queue.Name);
            await Expect.FailsAsync(FailureReason.NotFound, queues.DescribeAsync(queue.Name));
            Expect.That((await queues.ListAsync()).All(one => one.Name != queue.Name));
        });

    public static Task StreamsAsync(Drill drill) => UnderCrashesAsync(drill, static async (_, queues) =>
        {
            var log = await queues.OpenLogAsync("log");
            var followed = log.FollowAsync(0).Take(10).Select(static entry => (int)entry.Payload.Span[0]).ToListAsync();
            for (byte entry = 0; entry < 10; entry++)
            {
                Expect.Equal(entry, await log.AppendAsync(new[] { entry }, expectedOffset: entry));
            }

            Expect.That((await followed).SequenceEqual(Enumerable.Range(0, 10)));
            await Expect.FailsAsync(FailureReason.Conflict, log.AppendBatchAsync([new byte[1]], expectedOffset: 3));
            var reader = await queues.OpenReaderAsync(log.Queue, "readers");
            await foreach (var entry in reader.ReadAsync().Take(4))
            {
                await reader.CommitAsync(entry.Offset);
            }

            Expect.Equal(4UL, (await queues.OpenReaderAsync(log.Queue, "readers")).Position);
            Expect.Equal(4, await log.TrimAsync(4));
            Expect.Equal((4UL, 10UL, 6), (await log.GetStartAsync(), await log.GetEndAsync(), await log.ReadAsync().CountAsync()));
            var partitioned = await queues.Placed(QueuePlacement.Spread).OpenPartitionedAsync("parts", 3);
            for (byte number = 0; number < 9; number++)
            {
                await partitioned.PublishAsync(
                    new[] { number },
                    new() { Delay = TimeSpan.FromMilliseconds(100 * number), Priority = number % 3 }
                );
            }

            List<int> seen = [];
            await foreach (var lease in (await queues.FindPartitionedAsync("parts")).ConsumeAsync().Take(9))
            {
                seen.Add(lease.Payload.Span[0]);
                await lease.AckAsync();
            }

            Expect.Same(Enumerable.Range(0, 9), seen);
        });

    public static Task KeysAndLocksAsync(Drill drill) => UnderCrashesAsync(drill, static async (session, _) =>
        {
            var keys = session.Keys;
            var once = new PutOptions { ExpectedRevision = 0, IdempotencyKey = "once" };
            var revision = await keys.PutAsync("k/kept", "1"u8, once);
            Expect.Equal(revision, await keys.PutAsync("k/kept", "1"u8, once));
            await keys.PutAsync("k/brief", "2"u8, new() { TimeToLive = TimeSpan.FromSeconds(1) });
            await Expect.UntilAsync(10, async () => await keys.ListAsync("k/").CountAsync() == 1);
            await Expect.FailsAsync(FailureReason.Conflict, keys.DeleteAsync("k/kept", revision + 1));
            Expect.That(await keys.DeleteAsync("k/kept", revision));
            Expect.Equal(4, await keys.WatchAsync("k/", revision).Take(4).CountAsync());
            var holders = 0;
            await Task.WhenAll(
                Enumerable
                    .Range(0, 6)
                    .Select(async _ =>
                    {
                        await using var permit = await session.Locks.AcquireAsync(
                            "pair",
                            new() { Permits = 2, TimeToLive = Drill.Timeout }
                        );
                        Expect.That(++holders <= 2);
                        await Task.Delay(100);
                        holders--;
                    })
            );
            var election = session.Locks.Election("chair");
            await using (await election.CampaignAsync("one", Drill.Timeout))
            {
                Expect.Equal("one", (await election.ObserveAsync().FirstAsync())?.Owner);
            }

            var lease = await session.Locks.TryLeaseAsync("leased", default, new() { TimeToLive = Drill.Timeout });
            Expect.Equal(lease!.FencingToken, (await session.Locks.RenewAsync("leased", lease.Id)).FencingToken);
            Expect.That(await session.Locks.TryAcquireAsync("leased") is null);
            Expect.That(await session.Locks.ReleaseAsync("leased", lease.Id));
        });

    /// <summary>Each node enforces the policy that the cluster stores.</summary>
    public static async Task TenantsAsync(Drill drill)
    {
        using var authority = PeerKey.Create();
        drill.Close(authority);
        await drill.StartAsync(3, groups: 2);
        await drill.Session.Queues.Placed(QueuePlacement.In(new(drill.Pick(1UL, 2UL)))).OpenAsync("shop");
        await drill.Leader.Host.RunAsync(static node =>
            SetAsync(
                node,
                "[role.client]\nqueues = { publish = 'shop', consume = 'shop', bytes-max = '10KiB', read = 'shop/*', write = 'shop/*' }"
            )
        );
        await Task.Delay(3_000);
        drill.Certify("client");
        await drill.ReconnectAsync(drill.Pick(drill.Nodes));
        var queue = await drill.Session.Queues.FindAsync("shop");
        await queue.PublishAsync(new byte[6_000]);
        await Expect.FailsAsync(FailureReason.Exhausted, queue.PublishAsync(new byte[6_000]).AsTask());
        await Expect.FailsAsync(FailureReason.Denied, drill.Session.Queues.FindAsync("q1"));
        await Expect.FailsAsync(FailureReason.Denied, queue.PurgeAsync());
        await Expect.FailsAsync(FailureReason.Denied, drill.Session.Keys.PutAsync("other", "1"u8).AsTask());
        await drill.Session.Keys.PutAsync("shop/own", "1"u8);
        Expect.Equal(1, await drill.Session.Keys.ListAsync("shop/").CountAsync());
        Expect.Same(["shop"], (await drill.Session.Queues.ListAsync()).Select(static one => one.Name));
        await foreach (var lease in queue.ConsumeAsync().Take(1))
        {
            await lease.AckAsync();
        }

        await queue.PublishAsync(new byte[6_000]);
        await drill.Leader.Host.RunAsync(static node => SetAsync(node, ""));
        await Task.Delay(3_000);
        await drill.ReconnectAsync(drill.Leader);

        static async Task<string> SetAsync(WetwareNode node, string policy)
        {
            await node.Session.Members.Forced.SetPolicyAsync(policy);
            return policy;
        }
    }

    public static async Task BlobsAsync(Drill drill)
    {
        await drill.StartAsync(3);
        var content = RandomNumberGenerator.GetBytes(drill.Pick(100, 600_000));
        var blob = await drill.Session.Blobs.CacheAsync(new MemoryStream(content));
        Expect.Equal(2, await drill.Session.Blobs.PinAsync(blob, 2));
        var first = drill.Nodes.Single(node => node.Peer == drill.Session.Peer);
        first.LoseDisk();
        first.Host.Start();
        await drill.SettleAsync(seconds: 30);
        await drill.ReconnectAsync(first);
        using var copy = new MemoryStream();
        await drill.Session.Blobs.GetAsync(blob, copy);
        Expect.That(copy.ToArray().SequenceEqual(content));
        Expect.Equal(1, (await drill.Session.Blobs.ListAsync()).Count);
        Expect.That(await drill.Session.Blobs.RemoveAsync(blob));
    }

    /// <summary>
    /// Many delayed messages become due at once. Each replica spreads that work over many turns of its Raft loop, and all must reach the
    /// same state.
    /// </summary>
    public static async Task BacklogAsync(Drill drill)
    {
        await drill.StartAsync(3);
        var queue = await drill.Session.Queues.OpenAsync("due");
        for (var batch = 0; batch < 3; batch++)
        {
            await queue.PublishBatchAsync(new ReadOnlyMemory<byte>[8_000], default, new() { Delay = TimeSpan.FromSeconds(2) });
        }

        var node = drill.PickVoter();
        node.Host.Kill();
        await Expect.UntilAsync(15, async () => (await queue.StatsAsync()).Ready == 24_000);
        Expect.Equal(24_000, await queue.PurgeAsync());
        node.Host.Start();
        await drill.SettleAsync();
    }

    private static async Task UnderCrashesAsync(Drill drill, Func<WetwareSession, QueueClient, Task> use)
    {
        await drill.StartAsync(drill.Pick(3, 4), groups: 2);
        var work = use(drill.Session, drill.Session.Queues.Placed(QueuePlacement.In(new(drill.Pick(1UL, 2UL)))));
        for (var crash = 0; crash < 4 && !work.IsCompleted; crash++)
        {
            await Task.Delay(drill.Random.Between(0, 200));
            var node = drill.Pick(drill.Nodes);
            node.Host.Kill();
            node.Host.Start();
            await Expect.UntilAsync(20, node.IsReadyAsync);
        }

        await Expect.WithinAsync(60, work);
        await drill.SettleAsync();
    }
}
