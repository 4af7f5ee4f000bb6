using Wetware.Client;
using Wetware.Host;
using Wetware.Protocol.Queues;
using static Wetware.Formats.ItemText;

namespace Wetware.Formats;

/// <summary>
/// Starts a node on a data folder, lists what clients get from it, and continues its work. The result holds until the first stored lease
/// expires. The recorder and the tests share this code, which uses the public API only.
/// </summary>
internal static class ServedItems
{
    /// <summary>The options of a fixture's node. Only a closed cluster stores a policy, so it has an allow list.</summary>
    public static WetwareOptions Options(string dataFolder) =>
        new()
        {
            DataFolder = dataFolder,
            Allow = ["12D3KooWD3eckifWpRn9wQpMG9R9hX3sD158z7EqHWmweQAJU5SA"],
            Machines = [MachineItems.Registration()],
        };

    public static async Task<List<string>> ListAsync(WetwareOptions options, bool hasBlobs, CancellationToken limit)
    {
        // A node that was alone a moment ago does not wait for a leader.
        var alone = Path.Combine(options.DataFolder, "alone");
        await File.WriteAllTextAsync(alone, Line($"{DateTimeOffset.UtcNow.ToUnixTimeSeconds()}"), limit);
        await using var node = await WetwareNode.StartAsync(options, cancellationToken: limit);
        await node.WhenReadyAsync(limit);
        var (session, items) = (node.Session, new List<string>());
        var queues = (await session.Queues.ListAsync(limit)).Select(static queue => queue.Name).Order(StringComparer.Ordinal);
        foreach (var name in queues.Where(static name => !name.StartsWith("ww/", StringComparison.Ordinal)))
        {
            await AddQueueAsync(items, session, await session.Queues.FindAsync(name, limit), limit);
        }

        foreach (var group in await session.Groups.ListAsync(limit))
        {
            await foreach (var key in session.Keys.In(group.Id).ListAsync("", limit))
            {
                items.Add(Line($"key {group.Id} {key.Key} expires {key.Expires?.ToUnixTimeMilliseconds()} {Show(key.Value)}"));
            }
        }

        await AddCrawlsAsync(items, session, limit);
        items.AddRange(await MachineItems.ListAsync(session, limit));
        items.Add($"policy {Show(Utf8((await session.Members.GetPolicyAsync(limit)).Text))}");
        foreach (var blob in hasBlobs ? (await session.Blobs.ListAsync(limit)).OrderBy(static one => one.Size).ToArray() : [])
        {
            using var content = new MemoryStream();
            await session.Blobs.GetAsync(blob.Cid, content, limit);
            items.Add(Line($"blob {blob.Cid} replicas {blob.Replicas} {Show(content.ToArray())}"));
        }

        foreach (var status in await session.Recurring.ListAsync(limit))
        {
            var one = status.Definition;
            items.Add(Line($"recurring {one.Name} to {one.Queue} at {one.Cron} {one.TimeZone} {one.Missed} paused {status.IsPaused}"));
            items.Add(Line($"recurring {one.Name} of {one.Payload.Length} bytes in {one.Group} {string.Join(' ', one.Headers!)}"));
        }

        foreach (var (spec, owner, _, instances) in await session.Programs.ListAsync(limit))
        {
            items.Add(Line($"program {spec.Name} of {owner} {spec.Module} {string.Join(' ', spec.Arguments.Concat(spec.Grants))}"));
            items.Add(
                Line($"  {spec.Count} on '{spec.Query}' at {spec.Anchor} {spec.Restart} {instances[0].State} {instances[0].FencingToken}")
            );
        }

        return items;
    }

    private static async Task AddQueueAsync(List<string> items, WetwareSession session, MessageQueue queue, CancellationToken limit)
    {
        items.Add(Line($"queue {queue.Name} in group {queue.Group} {StoredItems.Describe(queue.Options)}"));
        // The recorded lists do not tell these states apart.
        var messages = queue
            .ScanAsync(cancellationToken: limit)
            .Select(static one => one.State == MessageState.Leased ? one with { State = MessageState.Ready } : one);
        items.AddRange(StoredItems.Describe(await messages.ToListAsync(limit)));
        if (queue.Options.Dedupe)
        {
            items.Add($"  a known key: {(await queue.PublishAsync(Utf8("again"), PublishOptions.Keyed("key 0"), limit)).Outcome}");
        }
        else if (queue.Name.EndsWith("/events", StringComparison.Ordinal))
        {
            // Its subscribers are listed next, with this event.
            items.Add($"  a further event: {(await queue.PublishAsync(Utf8("further"), default, limit)).Outcome}");
        }
        else if (queue.Name.EndsWith("/stream", StringComparison.Ordinal))
        {
            var reader = await session.Queues.OpenReaderAsync(queue, "audit", cancellationToken: limit);
            items.Add($"  its reader continues with {Show((await reader.ReadAsync(limit).FirstAsync(limit)).Payload)}");
        }
        else if (queue.Name.EndsWith("/full", StringComparison.Ordinal))
        {
            await foreach (var lease in queue.ConsumeAsync(cancellationToken: limit).Take(3))
            {
                items.Add(Line($"  with its outbox: {lease.Offset} {Show(lease.Payload)}"));
                await lease.AckAsync(limit);
            }
        }
    }

    private static async Task AddCrawlsAsync(List<string> items, WetwareSession session, CancellationToken limit)
    {
        foreach (var crawl in await session.Crawls.ListAsync(limit))
        {
            items.Add(Line($"crawl {crawl.Id} {crawl.Seeds[0]} {crawl.State} {crawl.Found} {crawl.Waiting} {crawl.Pages} {crawl.Failed}"));
            await foreach (var (offset, item) in session.Crawls.ResultsAsync(crawl.Id, cancellationToken: limit))
            {
                items.Add(Line($"  result {offset} {item.Url} {item.Status} '{item.Title}' {item.FetchedAt} {Show(item.ContentHash)}"));
                items.AddRange(item.Items.Select(one => Line($"    item {one} filtered {item.Skipped.Filtered}")));
                items.AddRange(item.Targets.Select(static one => $"    target {one}"));
                items.AddRange((item.Anchors ?? []).Select(one => Line($"    anchor {one} sign-outs {item.Skipped.SignOut}")));
                items.AddRange(item.FragmentTargets.Select(static one => $"    fragment {one}"));
            }

            await foreach (var (offset, response) in session.Crawls.ArchiveAsync(crawl.Id, cancellationToken: limit))
            {
                items.Add(Line($"  archive {offset} {response.Url} {Show(response.Records)}"));
            }
        }
    }
}
