using System.Runtime.CompilerServices;
using Wetware.Core;
using Wetware.Protocol.Queues;
using Wetware.Queue.Storage;

namespace Wetware.Queue.Messages;

/// <summary>
/// All live messages, in pages of consecutive offsets of a queue. The slot of a message is the number of its page and its place there. Slot
/// 0 is never used, so that 0 means no message. Slots are not replicated state. Invariant: <see cref="HashSum"/> is the sum of the hashes
/// of all messages, except while one is changed. That sum is part of the digest (the hash of the replicated state).
/// </summary>
/// <param name="cache">
/// Moves pages to the disk. Any method of this class can read a page back, and throw an <see cref="IOException"/>.
/// </param>
/// <param name="parts">Is told which pages change, so that the next snapshot writes only those.</param>
internal sealed class MessageStore(MessagePager cache, IndexParts parts)
{
    private const int IndexMask = MessagePage.Length - 1;
    private const int SpareMax = 1024;

    private readonly PageOwner _owner = new();
    private readonly Stack<MessagePage> _spare = new();
    private readonly Stack<int> _free = new();

    // A second table of the same pages, which can be frozen (captured for a snapshot) without a full copy. _pages is faster to read.
    private readonly PagedArray<MessagePage?> _freezable = new(0);
    private MessagePage?[] _pages = new MessagePage?[16];
    private int _lastPage;

    /// <summary>
    /// Counts the freezes and loads. A page with the current generation has already changed since the last of them, so further changes need
    /// no bookkeeping.
    /// </summary>
    private long _generation = 1;

    /// <summary>The page that <see cref="Compact"/> examined last. The next field counts the pages that it still has to examine.</summary>
    private int _swept;
    private int _unswept;

    public int Count { get; private set; }

    public ulong HashSum { get; private set; }

    /// <summary>Bytes of the pages in memory that contain messages.</summary>
    public long Bytes { get; private set; }

    /// <summary>The highest number that a page has had. Numbers start at 1.</summary>
    public int LastPage => _lastPage;

    /// <summary>Whether delayed messages can expire. It follows from the cluster level, and changes the order of timers.</summary>
    public bool ExpiresDelayed { get; set; }

    public MessagePager Cache => cache;

    public IndexParts Parts => parts;

    /// <summary>A message, for reading and writing. The reference is valid until the next freeze or removal.</summary>
    public ref Message this[int slot] => ref Own(slot >> MessagePage.LengthLog)[slot & IndexMask];

    /// <summary>A message, for reading. The reference is valid until the next change.</summary>
    public ref readonly Message Read(int slot) => ref PageOf(slot)[slot & IndexMask];

    /// <summary>Prefetches the page of a message. Returns whether it can be read without a wait.</summary>
    public bool Prefetch(int slot) => _pages[slot >> MessagePage.LengthLog] is not null || cache.Prefetch(slot >> MessagePage.LengthLog);

    /// <summary>
    /// The places from a slot to the end of its page, for writing; empty if that page is compacted, or one of its messages may have an
    /// expiry, a group or a lease. Valid until the next freeze or removal.
    /// </summary>
    public Span<Message> PlainFrom(int slot) => Own(slot >> MessagePage.LengthLog).PlainFrom(slot & IndexMask);

    public int QueueOf(int slot) => PageOf(slot).Queue;

    public ulong OffsetOf(int slot) => PageOf(slot).First + (uint)(slot & IndexMask);

    /// <summary>Starts an empty page for the messages of a queue from offset <c>first</c> on.</summary>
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

        var page = TakeEmpty();
        page.Begin(queue, first, _owner.Epoch);
        Set(number, page);
        Bytes += page.Bytes;
        return number;
    }

    /// <summary>Marks a page as closed: later messages of the queue go to another page.</summary>
    public void ClosePage(int number)
    {
        (Own(number).IsClosed, _unswept) = (true, _lastPage);
        cache.Offer(number, Own(number));
    }

    /// <summary>Called when a message's lease or delay ends. If that has kept its page in memory, the page can leave again.</summary>
    public void Unpin(int slot)
    {
        if (PageOf(slot) is { LruHandle: 0 } page)
        {
            cache.Offer(slot >> MessagePage.LengthLog, page);
        }
    }

    /// <summary>A page, for reading; null if it is on disk, or its number is free.</summary>
    public MessagePage? FindInMemory(int number) => _pages[number];

    /// <summary>Bytes of memory that a page takes.</summary>
    public int BytesOf(int page) => _pages[page]?.Bytes ?? Limits.ColdPageBytes;

    /// <summary>Adds a message whose fields are all zero. It has no part in the digest until <see cref="Seal"/>.</summary>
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

    /// <summary>Adds messages in consecutive slots of a page. They have no part in the digest until <see cref="SealPlain"/>.</summary>
    public Span<Message> AddRange(int slot, int count)
    {
        Invariant.Check(Count <= Limits.SlotsMax - count);
        Count += count;
        return Own(slot >> MessagePage.LengthLog).Add(slot & IndexMask, count);
    }

    /// <summary>Frees the slot of a message, and takes the message out of the digest.</summary>
    /// <returns>Whether the message's page became empty and was released.</returns>
    public bool Remove(int slot)
    {
        Unseal(slot);
        var (number, page) = (slot >> MessagePage.LengthLog, Own(slot >> MessagePage.LengthLog));
        var before = page.Bytes;
        page.Remove(slot & IndexMask);
        (Count, _unswept, Bytes) = (Count - 1, _lastPage, Bytes + page.Bytes - before);
        if (page.Count > 0)
        {
            if (page.Bytes != before || (!page.IsWhole && page.LruHandle == 0))
            {
                cache.Offer(number, page);
            }

            return false;
        }

        Drop(number, page);
        _free.Push(number);
        return true;
    }

    /// <summary>The slot of the first message of a page at or after an index; 0 if there is none.</summary>
    public int FindFrom(int page, int index) =>
        Page(page).FindFrom(index) is >= 0 and var found ? (page << MessagePage.LengthLog) | found : 0;

    /// <summary>The number of the message group that a message belongs to; 0 for none.</summary>
    public ulong GroupOf(int slot) => ReadLink(slot).Group;

    public GroupLink ReadLink(int slot) => PageOf(slot).ReadLink(slot & IndexMask);

    /// <summary>
    /// A writable reference to the group of a message, which must have a group. The reference is valid until the next freeze or removal.
    /// </summary>
    public ref GroupLink Link(int slot) => ref Own(slot >> MessagePage.LengthLog).Link(slot & IndexMask);

    /// <summary>
    /// When the message's lease or delay ends, or when it expires; 0 for never. If it is not 0, the message has a timer, unless its queue
    /// is being moved to another Raft group.
    /// </summary>
    public ulong DueOf(int slot) => ExpiresInDelay(slot) ? PageOf(slot).ExpiryOf(slot & IndexMask) : PageOf(slot).DueOf(slot & IndexMask);

    /// <summary>
    /// Whether the timer of a delayed message is for its expiry, because that comes first. The message keeps the true end of its delay:
    /// a change of the date can still move either time past the other.
    /// </summary>
    public bool ExpiresInDelay(int slot) =>
        ExpiresDelayed
        && Read(slot).State == MessageState.Delayed
        && PageOf(slot).ExpiryOf(slot & IndexMask) is > 0 and var expires
        && expires <= Read(slot).Deadline;

    public DeliveryCount TriesOf(int slot) => PageOf(slot).TriesOf(slot & IndexMask);

    public Delivery DeliveryOf(int slot) => PageOf(slot).DeliveryOf(slot & IndexMask);

    public void SetTries(int slot, DeliveryCount tries)
    {
        var page = Own(slot >> MessagePage.LengthLog);
        Bytes -= page.Bytes;
        page.SetTries(slot & IndexMask, tries);
        Bytes += page.Bytes;
    }

    public void SetExpiry(int slot, ulong expires)
    {
        var page = Own(slot >> MessagePage.LengthLog);
        Bytes -= page.Bytes;
        page.SetExpiry(slot & IndexMask, expires);
        Bytes += page.Bytes;
    }

    /// <summary>Sets the group of a message that is in no <see cref="GroupTable"/>.</summary>
    public void SetGroup(int slot, ulong group)
    {
        var page = Own(slot >> MessagePage.LengthLog);
        Bytes -= page.Bytes;
        page.SetGroup(slot & IndexMask, group);
        Bytes += page.Bytes;
    }

    /// <summary>
    /// Moves some pages to the disk, and compacts some if the pages take too many bytes per message. References to messages become invalid.
    /// </summary>
    /// <returns>Whether another call can free more.</returns>
    public bool Compact()
    {
        for (var left = Limits.LeavingPagesMax; left > 0 && cache.Victim is not 0 and var number; left--)
        {
            Evict(number);
        }

        if (Bytes <= ((long)Count * Limits.PageBytesPerMessage) + Limits.LoosePageBytes)
        {
            return cache.Victim != 0;
        }

        for (var left = Math.Min(_unswept, Limits.SweptPagesMax); left > 0; left--, _unswept--)
        {
            _swept = (_swept % _lastPage) + 1;
            if (_pages[_swept] is { IsLoose: true })
            {
                var page = Own(_swept);
                Bytes -= page.Bytes;
                page.Thin();
                Bytes += page.Bytes;
                cache.Offer(_swept, page);
            }
        }

        Invariant.Check(Bytes > 0);
        return _unswept > 0 || cache.Victim != 0;
    }

    /// <summary>
    /// Moves pages to the disk between two steps of a pass over all messages, such as the load of a snapshot, because all pages together
    /// can exceed the memory. References to messages become invalid.
    /// </summary>
    public void MakeRoom()
    {
        while (cache.IsOverfull && cache.Victim is not 0 and var number)
        {
            Evict(number);
        }
    }

    /// <summary>
    /// Registers the snapshot parts from which the messages were just loaded, so that the next snapshot can refer to them.
    /// </summary>
    public void Adopt(IEnumerable<(IndexRange Range, IndexPart Part)> loaded)
    {
        _generation++;
        foreach (var (range, part) in loaded)
        {
            parts.Add(range, part);
        }
    }

    /// <summary>Releases the empty pages that were kept for reuse.</summary>
    public void Trim() => _spare.Clear();

    /// <summary>Takes a message out of the digest before it is changed.</summary>
    public void Unseal(int slot) => HashSum -= HashOf(slot);

    /// <summary>Adds a message to the digest after it has changed.</summary>
    public void Seal(int slot) => HashSum += HashOf(slot);

    /// <summary>
    /// Adds the messages from <see cref="AddRange"/> to the digest. They must have no expiry, group or lease (the fields of a
    /// <see cref="Delivery"/>).
    /// </summary>
    public void SealPlain(int slot, ReadOnlySpan<Message> messages)
    {
        var queue = QueueOf(slot);
        var offset = OffsetOf(slot);
        var sum = HashSum;
        foreach (ref readonly var message in messages)
        {
            sum += HashOf(queue, offset++, message, expires: 0, group: 0, tries: default);
        }

        HashSum = sum;
    }

    /// <summary>Returns a copy that any thread can read until <see cref="Release"/>. There can be one copy at a time.</summary>
    public PagedArray<MessagePage?> Freeze()
    {
        _owner.Freeze();
        _generation++;
        return _freezable.Freeze();
    }

    public void Release()
    {
        _owner.Release();
        _freezable.Release();
    }

    private MessagePage PageOf(int slot) => Page(slot >> MessagePage.LengthLog);

    private MessagePage Page(int number) => _pages[number] ?? Load(number);

    private MessagePage TakeEmpty() => _spare.TryPop(out var spare) ? spare : new MessagePage();

    private MessagePage Load(int number)
    {
        var page = TakeEmpty();
        cache.Load(number, page, _owner.Epoch);
        Set(number, page);
        Bytes += page.Bytes;
        return page;
    }

    private void Evict(int number)
    {
        var page = Page(number);
        if (cache.TryEvict(number, page))
        {
            Drop(number, page);
        }
    }

    /// <summary>Takes a page out of memory.</summary>
    private void Drop(int number, MessagePage page)
    {
        cache.Withdraw(page);
        Bytes -= page.Bytes;
        Set(number, null);
        if (page.IsWhole && _spare.Count < SpareMax && !_owner.IsShared(page.Epoch))
        {
            if (page.Count > 0)
            {
                page.Clear();
            }

            _spare.Push(page);
        }
    }

    private void Set(int number, MessagePage? page) => _pages[number] = _freezable.OwnOrGrow(number) = page;

    private MessagePage Own(int number) => Page(number) is var page && page.Generation == _generation ? page : BeginChange(number, page);

    [MethodImpl(MethodImplOptions.NoInlining)]
    private MessagePage BeginChange(int number, MessagePage page)
    {
        parts.Change(page.Queue, page.First);
        if (_owner.IsShared(page.Epoch))
        {
            page = page.Copy(_owner.Epoch);
            Set(number, page);
        }

        page.Generation = _generation;
        return page;
    }

    /// <summary>A message's part of <see cref="HashSum"/>.</summary>
    public ulong HashOf(int slot)
    {
        var page = PageOf(slot);
        var index = slot & IndexMask;
        return HashOf(
            page.Queue,
            page.First + (uint)index,
            page[index],
            page.ExpiryOf(index),
            page.ReadLink(index).Group,
            page.TriesOf(index)
        );
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static ulong HashOf(int queue, ulong offset, in Message message, ulong expires, ulong group, DeliveryCount tries)
    {
        var (order, at) = message.HasOrder ? (message.SortKey, expires) : (0, message.SortKey);
        var attempts = ((ulong)tries.Lease << 32) | tries.Packed;
        var kind = (uint)message.State | ((uint)message.Priority << 8) | (message.Payload.HasHeaders ? 1u << 16 : 0);
        var hash = StateHash.Mix(((ulong)(uint)queue << 32) | kind, offset);
        hash = StateHash.Mix(hash ^ order, at);
        hash = group == 0 ? hash : StateHash.Mix(hash, group);
        return StateHash.Mix(hash ^ attempts, message.PayloadHash | (expires << 32)) ^ (expires >> 32);
    }
}
