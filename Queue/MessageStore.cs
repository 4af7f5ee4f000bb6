using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Queue;

/// <summary>
/// All live messages, in pages of consecutive offsets of a queue. The slot of a message is the number of its page and its place there. Slot
/// 0 is never used, so that 0 means no message. Slots are not replicated state.
/// Invariant: <see cref="HashSum"/> is the sum of the hashes of all messages, except while one is changed.
/// </summary>
internal sealed class MessageStore
{
    private const int IndexMask = MessagePage.Length - 1;
    private const int SpareMax = 1024;

    private readonly PageOwner _owner = new();
    private readonly Stack<MessagePage> _spare = new();
    private readonly Stack<int> _free = new();

    // The same as _pages, which is faster to read but would have to be copied by a freeze.
    private readonly PagedArray<MessagePage?> _freezable = new(0);
    private MessagePage?[] _pages = new MessagePage?[16];
    private int _lastPage;

    public DeliveryStore Deliveries { get; } = new();

    public int Count { get; private set; }

    public ulong HashSum { get; private set; }

    /// <summary>Bytes of memory that the messages take.</summary>
    public long BytesHeld => BytesNeeded + Deliveries.BytesHeld;

    /// <summary>Bytes of the pages that contain messages.</summary>
    public long BytesNeeded => (long)(_lastPage - _free.Count) * MessagePage.Length * MessageBytes;

    private static int MessageBytes => System.Runtime.CompilerServices.Unsafe.SizeOf<Message>();

    /// <summary>A message, for reading and writing. The reference is valid until the next freeze or removal.</summary>
    public ref Message this[int slot] => ref Own(slot >> MessagePage.LengthLog)[slot & IndexMask];

    /// <summary>A message, for reading. The reference is valid until the next change.</summary>
    public ref readonly Message Read(int slot) => ref _pages[slot >> MessagePage.LengthLog]![slot & IndexMask];

    public int QueueOf(int slot) => _pages[slot >> MessagePage.LengthLog]!.Queue;

    public ulong OffsetOf(int slot) => _pages[slot >> MessagePage.LengthLog]!.First + (uint)(slot & IndexMask);

    /// <summary>Takes an empty page.</summary>
    /// <returns>The number of the page, greater than 0.</returns>
    public int BeginPage(int queue, ulong first)
    {
        if (!_free.TryPop(out var number))
        {
            number = ++_lastPage;
            Invariant.Check(number <= int.MaxValue >> MessagePage.LengthLog);
            if (number == _pages.Length)
            {
                Array.Resize(ref _pages, number * 2);
            }
        }

        var page = _spare.TryPop(out var spare) ? spare : new MessagePage();
        page.Begin(queue, first, _owner.Epoch);
        Set(number, page);
        return number;
    }

    /// <summary>Called when the later messages of the queue have another page.</summary>
    public void ClosePage(int number) => Own(number).IsClosed = true;

    /// <summary>Adds a message, whose fields are cleared. It has no part in the digest until <see cref="Seal"/>.</summary>
    /// <returns>Its slot.</returns>
    public int Add(int page, int index)
    {
        Invariant.Check(Count < Limits.SlotsMax);
        var owned = Own(page);
        Invariant.Check(owned[index].State == MessageState.None);
        owned.Add();
        Count++;
        return (page << MessagePage.LengthLog) | index;
    }

    /// <summary>Removes a message.</summary>
    /// <returns>Whether its page was released, because it is empty.</returns>
    public bool Remove(int slot)
    {
        Unseal(slot);
        var (number, page) = (slot >> MessagePage.LengthLog, Own(slot >> MessagePage.LengthLog));
        if (page[slot & IndexMask].Delivery is not 0 and var delivery)
        {
            Deliveries.Remove(delivery);
        }

        page.Remove(slot & IndexMask);
        Count--;
        if (page.Count > 0)
        {
            return false;
        }

        if (page.IsWhole && _spare.Count < SpareMax)
        {
            _spare.Push(page);
        }

        Set(number, null);
        _free.Push(number);
        return true;
    }

    /// <summary>The slot of the first message of a page at or after an index; 0 if there is none.</summary>
    public int FindFrom(int page, int index) =>
        _pages[page]!.FindFrom(index) is >= 0 and var found ? (page << MessagePage.LengthLog) | found : 0;

    /// <summary>The number of a message's group; 0 for none.</summary>
    public ulong GroupOf(int slot) => Read(slot).Delivery is not 0 and var number ? Deliveries.Read(number).Group : 0;

    /// <summary>The delivery of a message, which is created if it has none. The reference is valid until the next freeze.</summary>
    public ref Delivery Deliver(int slot)
    {
        ref var message = ref this[slot];
        if (message.Delivery == 0)
        {
            message.Delivery = Deliveries.Add(slot);
        }

        return ref Deliveries[message.Delivery];
    }

    /// <summary>Clears the time of a message. Its delivery is removed if it contains nothing else.</summary>
    public void EndWait(int slot)
    {
        ref var message = ref this[slot];
        if (message.Delivery == 0)
        {
            return;
        }

        ref var delivery = ref Deliveries[message.Delivery];
        delivery.At = 0;
        if (delivery is { Lease: 0, Expires: 0, Group: 0 })
        {
            Deliveries.Remove(message.Delivery);
            message.Delivery = 0;
        }
    }

    /// <summary>Takes a message out of the digest before it is changed.</summary>
    public void Unseal(int slot) => HashSum -= HashOf(slot);

    /// <summary>Adds a message to the digest after it has changed.</summary>
    public void Seal(int slot) => HashSum += HashOf(slot);

    /// <summary>Returns a copy that any thread can read until <see cref="Release"/>. There can be one copy at a time.</summary>
    public (PagedArray<MessagePage?> Pages, PagedArray<Delivery> Deliveries) Freeze()
    {
        _owner.Freeze();
        return (_freezable.Freeze(), Deliveries.Freeze());
    }

    public void Release()
    {
        _owner.Release();
        _freezable.Release();
        Deliveries.Release();
    }

    private void Set(int number, MessagePage? page)
    {
        if (number >= _freezable.Length)
        {
            _freezable.Extend();
        }

        _pages[number] = _freezable.Own(number) = page;
    }

    private MessagePage Own(int number)
    {
        var page = _pages[number];
        if (_owner.IsShared(page!.Epoch))
        {
            page = page.Copy(_owner.Epoch);
            Set(number, page);
        }

        return page;
    }

    private ulong HashOf(int slot)
    {
        var page = _pages[slot >> MessagePage.LengthLog]!;
        ref readonly var message = ref page[slot & IndexMask];
        var (at, attempts, expires, group) = (0UL, 0UL, 0UL, 0UL);
        if (message.Delivery != 0)
        {
            ref readonly var delivery = ref Deliveries.Read(message.Delivery);
            (at, attempts) = (delivery.At, ((ulong)delivery.Lease << 32) | delivery.Attempts);
            (expires, group) = (delivery.Expires, delivery.Group);
        }

        var kind = (uint)message.State | ((uint)message.Priority << 8) | (message.Payload.HasHeaders ? 1u << 16 : 0);
        var hash = StateHash.Mix(((ulong)(uint)page.Queue << 32) | kind, page.First + (uint)(slot & IndexMask));
        hash = StateHash.Mix(hash ^ message.Order, at);
        hash = group == 0 ? hash : StateHash.Mix(hash, group);
        return StateHash.Mix(hash ^ attempts, message.PayloadHash | (expires << 32)) ^ (expires >> 32);
    }
}
