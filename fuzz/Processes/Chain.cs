using System.Text.Json;
using Wetware.Client;

namespace Wetware.Fuzz.Processes;

/// <summary>
/// Writes a chain of links, each to a key and a queue in one transaction. Each link has the id of the previous link. So a watch of the key
/// and a reader of the queue can detect a gap, a duplicate, and a restore that they were not told of.
/// </summary>
internal sealed class Chain(WetwareSession session, MessageQueue queue, CancellationToken end)
{
    private const string Key = "chain";

    public int Written { get; private set; }

    public int Watched { get; private set; }

    public int Read { get; private set; }

    public async Task AppendAsync()
    {
        var last = await session.Keys.GetAsync(Key, end);
        var link = JsonSerializer.SerializeToUtf8Bytes(new Link(++Written, last is null ? 0 : Decode(last.Value).Id));
        await session.Queues.Transaction().Expect(Key, last?.Revision ?? 0).Put(Key, link).Publish(queue, link).CommitAsync(end);
    }

    public async Task WatchAsync()
    {
        var isListing = false;
        await foreach (var change in session.Keys.ListAndWatchAsync(Key, 0, end))
        {
            (Watched, isListing) = change.Kind switch
            {
                KeyChangeKind.Reset => (0, true),
                KeyChangeKind.Listed => (Watched, false),
                _ => (isListing ? Decode(change.Value).Id : Follow("watch", Watched, change.Value), isListing),
            };
        }
    }

    /// <summary>Reads from the start. A restore must end it with an error.</summary>
    public async Task ReadAsync()
    {
        Read = 0;
        await foreach (var message in queue.FollowAsync(QueuePosition.At(0), end))
        {
            Read = Follow("reader", Read, message.Payload);
        }
    }

    private static int Follow(string who, int last, ReadOnlyMemory<byte> next) =>
        Decode(next) is var link && link.Previous == last
            ? link.Id
            : throw new ProcessFailure($"the {who} has got {link} after link {last}");

    private static Link Decode(ReadOnlyMemory<byte> bytes) => JsonSerializer.Deserialize<Link>(bytes.Span)!;

    private sealed record Link(int Id, int Previous);
}
