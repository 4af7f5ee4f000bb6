using Wetware.Protocol.Queues;
using Wetware.Queue.Messages;
using Wetware.Queue.Storage;

namespace Wetware.Queue;

/// <summary>
/// A message in 32 bytes. Its offset and queue follow from its slot (its number in the message store). Fields that only some messages have
/// are in the columns of its <see cref="MessagePage"/>. Invariant: a dead message has no <see cref="SortKey"/>. So equal states have equal
/// hashes.
/// </summary>
internal struct Message
{
    private const int StateShift = 29;
    private const int PriorityShift = 26;

    public PayloadLocation Payload;

    /// <summary>
    /// Its <see cref="Order"/> while it is ready or waiting, and its <see cref="Deadline"/> while it is leased or delayed.
    /// </summary>
    public ulong SortKey;

    /// <summary>A 32-bit hash of the payload and the headers, which detects damaged files.</summary>
    public uint PayloadHash;

    /// <summary>The next slot in the queue's ready list; 0 at the end.</summary>
    public int Next;

    /// <summary>The previous slot in the queue's ready list; 0 at the start.</summary>
    public int Previous;
    private uint _packed;

    /// <summary>None if there is no message in this slot.</summary>
    public MessageState State
    {
        readonly get => (MessageState)(_packed >> StateShift);
        set => _packed = ((uint)value << StateShift) | (_packed & ((1u << StateShift) - 1));
    }

    /// <summary>The priority. It can be set only once, when the message is added.</summary>
    public int Priority
    {
        readonly get => (int)(_packed >> PriorityShift) & QueueLimits.PriorityMax;
        set => _packed |= (uint)value << PriorityShift;
    }

    public readonly bool HasOrder => State is MessageState.Ready or MessageState.Waiting;

    /// <summary>The number that sorts the message among the ready and waiting messages of its queue; 0 in other states.</summary>
    public readonly ulong Order => HasOrder ? SortKey : 0;

    /// <summary>When the lease or delay of a leased or delayed message ends. It is stored in <see cref="SortKey"/>.</summary>
    public ulong Deadline
    {
        readonly get => SortKey;
        set => SortKey = value;
    }

    /// <summary>
    /// Whether the transaction that is being checked has named this leased or dead message. Such a message is in no list, so the flag is
    /// stored in <see cref="Next"/>.
    /// </summary>
    public bool IsClaimed
    {
        readonly get => Next < 0;
        set => Next = value ? -1 : 0;
    }

    /// <summary>The message's position in the <see cref="TimerHeap"/> while it is there. Not replicated.</summary>
    public int HeapPlace
    {
        readonly get => (int)(_packed & ((1u << PriorityShift) - 1));
        set => _packed = (_packed & ~((1u << PriorityShift) - 1)) | (uint)value;
    }
}
