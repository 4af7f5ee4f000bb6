using Wetware.Cli.Tests.Programs;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Cli.Tests.Budget;

/// <summary>What the manual tells an operator to do when memory or disks are full.</summary>
internal static class Remedies
{
    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    /// <summary>Retries dead letters, removes all data, and waits until the cluster takes new data.</summary>
    public static async Task FollowAsync(WwNode node)
    {
        await using var client = await WetwareClient.ConnectAsync([node.Address], WetwareClientOptions.Default, Limit);
        var (queues, keys) = (client.Session.Queues, client.Session.Keys);
        var all = await queues.ListAsync(Limit);
        foreach (
            var queue in all.Where(static queue => queue.Options.DeadLetters.Length > 0 || queue.Stats.Dead > 0)
                .Where(static queue => queue.DeadLetterCount > 0)
        )
        {
            var retried = await queues.DeadLettersOf(await queues.FindAsync(queue.Name, Limit)).RetryAllAsync(Limit);
            Assert.Equal(queue.DeadLetterCount, (ulong)retried.Retried);
        }

        await foreach (var recurring in (await client.Session.Recurring.ListAsync(Limit)).ToAsyncEnumerable())
        {
            await client.Session.Recurring.RemoveAsync(recurring.Definition.Name, Limit);
        }

        await Parallel.ForEachAsync(all, new ParallelOptions { MaxDegreeOfParallelism = 8 }, async (queue, _) =>
            await queues.DeleteAsync(queue.Name, Limit)
        );
        await foreach (var some in keys.ListAsync("", Limit).Select(static key => key.Key).Chunk(4_000))
        {
            await some.Aggregate(queues.Transaction(), static (transaction, key) => transaction.Delete(key)).CommitAsync(Limit);
        }

        await WritableAsync(node);
    }

    /// <summary>Waits until the cluster takes a new message, and delivers it.</summary>
    public static async Task WritableAsync(WwNode node)
    {
        await using var client = await WetwareClient.ConnectAsync([node.Address], WetwareClientOptions.Default, Limit);
        var why = await Patience.Until(TryAsync, static why => why is null, "room for a message", node.Log.ToString);
        Assert.Null(why);

        async Task<string?> TryAsync()
        {
            try
            {
                var queue = await client.Session.Queues.OpenAsync("after", default, Limit);
                await queue.PublishAsync("tea"u8.ToArray(), default, Limit);
                var leased = await client.Session.Queues.Commands.ExecuteAsync(QueueCommand.Lease(queue.Id, 1, 60_000), Limit);
                Assert.Equal("tea"u8, Assert.Single(leased.Messages).Payload.Span);
                return null;
            }
            catch (WetwareException refusal) when (refusal.Reason == FailureReason.Exhausted)
            {
                return refusal.Message;
            }
        }
    }
}
