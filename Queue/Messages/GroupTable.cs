using System.Numerics;
using System.Runtime.InteropServices;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Queue.Messages;

/// <summary>
/// A hash table that finds messages by their message group. The buckets are chains through the messages, and are split and joined one at a
/// time (linear hashing). So an entry takes less than three bytes, and no command waits for all entries to move. No reply depends on the
/// order in a bucket.
/// </summary>
/// <param name="messages">All messages.</param>
internal sealed class GroupTable(MessageStore messages)
{
    private const int BucketsMin = SlotList.PageLength;

    private readonly SlotList _buckets = new();
    private int _count;

    /// <summary>
    /// Returns the slot (the number in the message store) of the group's first waiting message if <c>isWaiting</c> is set, and otherwise of
    /// its one message that is ready, delayed or leased. Returns 0 if the table has no such message.
    /// </summary>
    public int Find(ulong group, bool isWaiting)
    {
        var slot = _count == 0 ? 0 : BucketOf(group);
        while (slot != 0 && (messages.GroupOf(slot) != group || IsWaiting(slot) != isWaiting))
        {
            slot = messages.ReadLink(slot).Next;
        }

        return slot;
    }

    public void Add(int slot)
    {
        while (_buckets.Count < BucketsMin)
        {
            _buckets.Add(0);
        }

        Chain(slot);
        if (++_count > 2 * _buckets.Count)
        {
            _buckets.Add(0);
            ref var divided = ref _buckets[_buckets.Count - 1 - (1 << BitOperations.Log2((uint)_buckets.Count - 1))];
            (var first, divided) = (divided, 0);
            ChainAll(first);
        }
    }

    public void Remove(int slot)
    {
        var link = messages.ReadLink(slot);
        ref var place = ref BucketOf(link.Group);
        while (place != slot)
        {
            Invariant.Check(place != 0);
            place = ref messages.Link(place).Next;
        }

        place = link.Next;
        if (2 * --_count < 3 * _buckets.Count && _buckets.Count > BucketsMin)
        {
            ChainAll(_buckets.Pop());
        }
    }

    private bool IsWaiting(int slot) => messages.Read(slot).State == MessageState.Waiting;

    private ref int BucketOf(ulong group)
    {
        // Clients choose the group numbers. The runtime's hash of strings is randomized, so they cannot force all groups into one bucket.
        var hash = string.GetHashCode(MemoryMarshal.Cast<ulong, char>(new ReadOnlySpan<ulong>(in group)), StringComparison.Ordinal);
        var bit = 1 << BitOperations.Log2((uint)_buckets.Count);
        var number = hash & ((2 * bit) - 1);
        return ref _buckets[number < _buckets.Count ? number : number - bit];
    }

    /// <returns>The slot that followed <c>slot</c> in its old bucket.</returns>
    private int Chain(int slot)
    {
        ref var link = ref messages.Link(slot);
        ref var bucket = ref BucketOf(link.Group);
        (var next, link.Next, bucket) = (link.Next, bucket, slot);
        return next;
    }

    private void ChainAll(int slot)
    {
        while (slot != 0)
        {
            slot = Chain(slot);
        }
    }
}
