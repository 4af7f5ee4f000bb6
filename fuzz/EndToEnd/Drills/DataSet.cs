using Wetware.Client;
using Wetware.Core;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>Numbered items in a queue, or under a prefix of keys. Each item's bytes follow from its number.</summary>
/// <param name="name">The queue or the prefix.</param>
/// <param name="queue">The queue; null for keys.</param>
/// <param name="itemBytes">The size of each item.</param>
internal sealed class DataSet(string name, MessageQueue? queue, int itemBytes)
{
    private readonly HashSet<int> _acknowledged = [];
    private int _next;

    public long Bytes => (long)_acknowledged.Count * itemBytes;

    /// <summary>Adds about so many bytes in one transaction. Returns false if the cluster has not acknowledged them.</summary>
    public async Task<bool> TryAddAsync(WetwareSession session, int bytes)
    {
        var numbers = Enumerable.Range(_next, bytes / itemBytes).ToList();
        _next += numbers.Count;
        var transaction = session.Queues.Transaction();
        numbers.ForEach(number =>
            _ = queue is null ? transaction.Put(KeyOf(number), ItemOf(number)) : transaction.Publish(queue, ItemOf(number))
        );
        try
        {
            await transaction.CommitAsync();
            _acknowledged.UnionWith(numbers);
            return true;
        }
        catch (WetwareException failure) when (failure.Reason is FailureReason.Exhausted or FailureReason.OutcomeUnknown)
        {
            return false;
        }
    }

    public async Task RemoveAsync(WetwareSession session)
    {
        _acknowledged.Clear();
        if (queue is not null)
        {
            await queue.PurgeAsync();
            return;
        }

        foreach (var numbers in Enumerable.Range(0, _next).Chunk(1_000))
        {
            await numbers.Aggregate(session.Queues.Transaction(), (transaction, number) => transaction.Delete(KeyOf(number))).CommitAsync();
        }
    }

    /// <summary>Reads all items, and requires each acknowledged one, unchanged.</summary>
    public async Task AuditAsync(WetwareSession session)
    {
        var items = queue is null
            ? session.Keys.ListAsync($"{name}/").Select(static key => key.Value)
            : (await session.Queues.FindAsync(name)).ScanAsync().Select(static message => message.Payload);
        var missing = _acknowledged.ToHashSet();
        await foreach (var item in items)
        {
            var number = BitConverter.ToInt32(item.Span);
            Expect.That(item.Span.SequenceEqual(ItemOf(number)));
            missing.Remove(number);
        }

        Expect.Equal(0, missing.Count);
    }

    public override string ToString() => $"{(queue is null ? "keys" : "messages")} of {itemBytes} bytes";

    private string KeyOf(int number) => $"{name}/{number:d7}";

    private byte[] ItemOf(int number)
    {
        var item = new byte[itemBytes];
        System.Runtime.InteropServices.MemoryMarshal.Cast<byte, int>(item.AsSpan()).Fill(number);
        return item;
    }
}
