using Wetware.AspNetCore.Display;
using Wetware.AspNetCore.Requests;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Sessions;
using Wetware.Protocol.Queues;

namespace Wetware.AspNetCore.Dashboard;

/// <summary>The dashboard's routes for queues and keys. Their names may contain slashes, so they are passed in the query string.</summary>
internal static class QueueRoutes
{
    /// <summary>
    /// The most keys in a view. The limit is lower than for other rows, because their whole values are read every second.
    /// </summary>
    private const int ValuesMax = 50;

    public static void Map(HttpApi api, QueueHistory history)
    {
        api.View("/api/queues", async (call, stop) =>
        {
            var prefix = call.Text("prefix", "");
            var listing = await call.Session.Queues.ListAvailableAsync(stop);
            var all = listing.Queues.Where(queue => queue.Name.StartsWith(prefix, StringComparison.Ordinal));
            var rows = Rows.Of(all.OrderBy(static queue => queue.Name, StringComparer.Ordinal).Select(queue => Describe(call, queue)));
            return new
            {
                rows.Items,
                rows.More,
                missing = listing.Gap,
            };
        });
        api.View("/api/queue", async (call, stop) =>
        {
            var all = (await call.Session.Queues.FindPartitionedAsync(call.Text("name"), stop)).Partitions;
            return all is [var only] ? await ReadAsync(call, only, history, stop) : await ListAsync(call, all, stop);
        });
        api.View("/api/keys", async (call, stop) =>
        {
            using var turn = await call.TakeTurnAsync(stop);
            var keys = call.Session.Keys.ListAsync(call.Text("prefix", ""), stop);
            return await FirstAsync(keys, Describe, static entry => entry.Value.Length);
        });
    }

    private static async Task<object> ReadAsync(HttpCall call, MessageQueue queue, QueueHistory history, CancellationToken stop)
    {
        var consumers = await FindConsumersAsync(call, queue.Name, stop);
        var info = await call.Session.Queues.DescribeAsync(queue.Name, stop);
        var mayRead = call.May(ServiceNames.Queues, GrantText.Consume, queue.Name);
        return new
        {
            queue = Describe(call, info),
            info.Options,
            subscribers = Subscriptions.NamesOf(info),
            placementGroup = info.Id.Group.Value,
            history = history.Of(info, DateTimeOffset.UtcNow),
            consumers,
            stored = info.Stats.Open + info.Stats.Dead,
            dead = await CountLettersAsync(queue, info, mayRead, stop),
            messages = mayRead ? await MessageRows.ReadAsync(call, queue, info, stop) : null,
        };
    }

    private static async Task<object> ListAsync(HttpCall call, IReadOnlyList<MessageQueue> partitions, CancellationToken stop)
    {
        var listing = await call.Session.Queues.ListAvailableAsync(stop);
        var rows = partitions.Join(listing.Queues, static one => one.Name, static info => info.Name, (_, info) => Describe(call, info));
        return new { partitions = new { items = rows.ToArray(), missing = listing.Gap } };
    }

    /// <summary>
    /// The number of rows in the tab of dead letters. A queue without a limit on attempts also lists those that it holds for others.
    /// </summary>
    private static async Task<long> CountLettersAsync(MessageQueue queue, QueueInfo info, bool mayRead, CancellationToken stop)
    {
        if (info.Received == 0 || info.Options.AttemptsMax > 0)
        {
            return (long)info.DeadLetterCount;
        }

        // The two counts overlap in the letters whose source queue is gone, so only the index has their union.
        return mayRead
            ? (await FailurePages.DeadAsync(queue, skip: 0, count: 0, stop)).Total
            : (long)Math.Max(info.DeadLetterCount, info.Received);
    }

    private static async Task<Rows> FirstAsync<T>(IAsyncEnumerable<T> all, Func<T, object> describe, Func<T, int> bytesOf)
    {
        var (rows, bytes) = (new List<object>(), 0L);
        await foreach (var item in all)
        {
            if (rows.Count == ValuesMax || bytes > HttpLimits.ValuesBytesMax)
            {
                return new Rows(rows, More: true);
            }

            rows.Add(describe(item));
            bytes += bytesOf(item);
        }

        return new Rows(rows, More: false);
    }

    private static object Describe(HttpCall call, QueueInfo queue) =>
        new
        {
            queue.Name,
            whole = PartitionNames.QueueOf(queue.Name),
            stats = queue.Stats with
            {
                Dead = queue.DeadLetterCount,
            },
            paused = queue.IsPaused,
            retrying = queue.RetryCount,
            queue.Received,
            age = AgeDisplay.Oldest(queue.Stats),
            mayManage = call.May(ServiceNames.Queues, GrantText.Manage, queue.Name),
        };

    /// <summary>The accounts that consume a queue, and the members that have not said; null if the caller may not see the members.</summary>
    private static async Task<object?> FindConsumersAsync(HttpCall call, string queue, CancellationToken stop)
    {
        if (!call.May(ServiceNames.MemberAdmin, GrantText.Read) || call.Node.Running is not { } run)
        {
            return null;
        }

        var answers = await run.Services.Consumers.RunAsync(queue, stop);
        var peers = await call
            .Node.Session.QueryAsync(Protocol.Routing.Query.All, stop)
            .ToLookupAsync(static one => one.Peer, cancellationToken: stop);
        var rows = Rows.Of(
            answers.SelectMany(answer =>
                (answer.Accounts ?? []).Select(account => Describe(account, answer.Member, peers[account].FirstOrDefault()))
            )
        );
        return new
        {
            rows.Items,
            rows.More,
            silent = from answer in answers
            where answer.Accounts is null
            select NodeName.Of(answer.Member),
        };
    }

    private static object Describe(PeerId account, PeerId member, Protocol.Routing.ClusterRecord? node) =>
        new
        {
            name = NodeName.Of(account),
            through = NodeName.Of(member),
            host = node?.Host,
            address = node?.Addresses is [var first, ..] ? first.ToString() : null,
        };

    private static object Describe(KeyEntry entry) =>
        new
        {
            entry.Key,
            entry.Revision,
            entry.Expires,
            value = Preview.Of(entry.Value),
        };
}
