using System.Runtime.InteropServices;
using Wetware.Core;
using Wetware.Protocol.Queues;
using Wetware.Queue.Messages;
using Wetware.Queue.Storage;

namespace Wetware.Queue.Frontier;

/// <summary>
/// The dedupe keys and the waiting messages of a packed queue: one that stores many small messages together in blocks. With lanes
/// (sub-queues with their own rate limits), a message gets its own offset and its own slot in the message store only when it is about to be
/// leased. Without lanes, messages cannot be leased, and are only read by scans. Invariant: no list is empty, and <see cref="Count"/> is
/// the sum of their lengths.
/// </summary>
internal sealed class Backlog(ReplicatedBlockStore blocks)
{
    public const int Priorities = QueueLimits.PriorityMax + 1;

    public ReplicatedBlockStore Blocks { get; } = blocks;

    /// <summary>Stores the newest messages of each list, which do not fill a block yet.</summary>
    public SlabAllocator Tails { get; private set; } = new(Limits.TailCellBytes);

    public KeySet Keys { get; private set; } = new(blocks, Limits.RecentKeysMax);

    /// <summary>
    /// The lists of waiting messages, keyed by lane number * <see cref="Priorities"/> + priority. A queue without lanes has only list 0.
    /// </summary>
    public Dictionary<int, PackedList> Lists { get; private set; } = [];

    public ulong Count { get; private set; }

    /// <summary>The total bytes of the waiting messages' payloads.</summary>
    public ulong Bytes { get; set; }

    /// <summary>The number of dedupe keys ever accepted, including those that a purge has removed.</summary>
    public ulong KeysAccepted { get; set; }

    /// <summary>A running hash of everything that was ever added to or taken from the backlog.</summary>
    public ulong History { get; set; }

    /// <summary>Bytes of the lists that are not in blocks yet.</summary>
    public long TailBytes { get; private set; }

    /// <summary>
    /// The approximate memory of the backlog in bytes. It includes each block's entry in its list, but not the block's slot in the message
    /// store.
    /// </summary>
    public long BytesHeld =>
        Tails.Bytes + Keys.BytesHeld + ((long)Lists.Count * Limits.ListOverheadBytes) + ((long)Blocks.Count * 2 * sizeof(uint));

    /// <summary>This object's contribution to the digest (the hash of the replicated state).</summary>
    public ulong Hash =>
        StateHash.Mix(StateHash.Mix(History ^ Count, Bytes) ^ KeysAccepted, ((ulong)Keys.Count << 32) | Blocks.Next) + (ulong)TailBytes;

    public void AddKey(UInt128 key)
    {
        Keys.Add(key);
        (KeysAccepted, History) = (KeysAccepted + 1, StateHash.Mix(History, (ulong)key));
    }

    public void Add(int lane, int priority, ReadOnlySpan<byte> payload)
    {
        var number = lane == 0 ? 0 : (lane * Priorities) + priority;
        ref var list = ref CollectionsMarshal.GetValueRefOrAddDefault(Lists, number, out _);
        TailBytes -= list.Tail.Count;
        list.Add(payload, Tails, Blocks, lane == 0 ? Limits.ScannedBlockBytesMax : Limits.LaneBlockBytesMax);
        TailBytes += list.Tail.Count;
        (Count, Bytes) = (Count + 1, Bytes + (uint)payload.Length);
        History = StateHash.Mix(History ^ (uint)number, StateHash.Of(payload));
    }

    /// <summary>Removes a lane's next message: the oldest of those with the highest priority. The lane must not be empty.</summary>
    /// <exception cref="IOException">The message cannot be read from the disk.</exception>
    public NewMessage Take(int lane)
    {
        var number = (lane * Priorities) + QueueLimits.PriorityMax;
        for (; !Lists.ContainsKey(number); number--)
        {
            Invariant.Check(number % Priorities > 0);
        }

        ref var list = ref CollectionsMarshal.GetValueRefOrNullRef(Lists, number);
        TailBytes -= list.Tail.Count;
        var payload = list.Take(Tails, Blocks);
        TailBytes += list.Tail.Count;
        Invariant.Check(list.Count > 0 || Lists.Remove(number));
        (Count, Bytes, History) = (Count - 1, Bytes - (uint)payload.Length, StateHash.Mix(History, (uint)number));
        return new NewMessage
        {
            Payload = payload,
            Priority = number % Priorities,
            Group = (uint)lane,
        };
    }

    /// <summary>
    /// Copies messages of a queue without lanes, from position <c>index</c> in the backlog on. The first one is returned whatever its size.
    /// </summary>
    /// <exception cref="IOException">They cannot be read from the disk.</exception>
    public List<byte[]> Scan(ulong index, int countMax, int bytesMax)
    {
        var found = new List<byte[]>();
        for (ReadOnlySpan<byte> rest = []; index < Count && found.Count < countMax; index++)
        {
            rest = rest.IsEmpty ? Lists[0].ReadFrom((uint)index, Tails, Blocks) : rest;
            var payload = PackedList.Next(ref rest);
            bytesMax -= payload.Length;
            if (found.Count > 0 && bytesMax < 0)
            {
                break;
            }

            found.Add(payload.ToArray());
        }

        return found;
    }

    /// <summary>Forgets all messages and keys at once. Their blocks stay until they are purged.</summary>
    public void Clear() =>
        (Keys, Tails, Lists, Count, Bytes, TailBytes) = (new(Blocks, Limits.RecentKeysMax), new(Limits.TailCellBytes), [], 0, 0, 0);

    /// <summary>Adds a list from a snapshot. Returns false if a list with this number exists already.</summary>
    public bool TryRestore(int number, in PackedList list)
    {
        (Count, TailBytes) = (Count + list.Count, TailBytes + list.Tail.Count);
        return Lists.TryAdd(number, list);
    }
}
