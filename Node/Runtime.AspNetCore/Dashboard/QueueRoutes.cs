using Wetware.AspNetCore.Display;
using Wetware.AspNetCore.Requests;
using Wetware.Client;
using Wetware.Host.Sessions;
using Wetware.Protocol.Queues;

namespace Wetware.AspNetCore.Dashboard;

/// <summary>The dashboard's routes for queues and keys. Their names may contain slashes, so they are passed in the query string.</summary>
internal static class QueueRoutes
{
    /// <summary>
    /// The most messages or keys in a view. The limit is lower than for other rows, because their whole values are read every second.
    /// </summary>
    private const int ValuesMax = 50;

    public static void Map(HttpApi api)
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
            var queue = await call.Session.Queues.FindAsync(call.Text("name"), stop);
            var messages = queue.ScanAsync(0, deadOnly: call.Text("state", "") == "dead", stop);
            var mayRead = call.May(ServiceNames.Queues, GrantText.Consume, queue.Name);
            return new
            {
                queue = Describe(call, await call.Session.Queues.DescribeAsync(queue.Name, stop)),
                messages = mayRead ? await FirstAsync(messages, Describe, static message => message.Payload.Length) : null,
            };
        });
        api.Action("/api/queue/retry", async (call, stop) =>
        {
            var queue = await call.Session.Queues.FindAsync(call.Text("name"), stop);
            var count = (await call.Session.Queues.DeadLettersOf(queue).RetryAllAsync(stop)).Retried;
            return $"dead letters of '{queue.Name}' that are delivered again: {count}";
        });
        api.View("/api/keys", async (call, stop) =>
        {
            var keys = call.Session.Keys.ListAsync(call.Text("prefix", ""), stop);
            return await FirstAsync(keys, Describe, static entry => entry.Value.Length);
        });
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
            queue.Stats,
            age = AgeDisplay.Oldest(queue.Stats),
            mayManage = call.May(ServiceNames.Queues, GrantText.Manage, queue.Name),
        };

    private static object Describe(ScannedMessage message) =>
        new
        {
            message.Offset,
            state = message.State.ToString().ToLowerInvariant(),
            message.Attempts,
            payload = Preview.Of(message.Payload),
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
