using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Queue.Messages;

/// <summary>
/// The messages at consecutive offsets of a queue. The fields that most messages lack are in columns, which exist once a message of the
/// page needs them. A page that has few messages left takes less memory. A place is the entry for one offset, and an index is an offset
/// minus the page's first one. Invariant: the places of removed messages are cleared.
/// </summary>
internal sealed class MessagePage
{
    public const int Length = 1 << LengthLog;
    public const int LengthLog = 8;

    /// <summary>A closed page is compacted into smaller arrays when less than one in this many of its places is used.</summary>
    private const int ThinPart = 8;

    /// <summary>The fixed memory of a page in bytes: this object, the headers of its arrays, and the references to it.</summary>
    private const int OverheadBytes = 280;

    /// <summary>The page's handle in the LRU list of the <see cref="MessagePager"/>. A copy of the page inherits it.</summary>
    public int LruHandle;

    /// <summary>
    /// The generation (the count of snapshot captures and loads) that the <see cref="MessageStore"/> had at this page's last change; 0 if
    /// the page has not changed since it was begun or loaded.
    /// </summary>
    public long Generation;

    private Message[] _messages = new Message[Length];
    private ulong[]? _expiries;
    private GroupLink[]? _links;

    /// <summary>
    /// For each message, the low 16 bits of the lease number and of the attempts (<see cref="DeliveryCount"/>). The lease mark takes the
    /// lowest two bits of the attempts field.
    /// </summary>
    private uint[]? _tries;

    /// <summary>
    /// For each message, the high 16 bits of the lease number and of the attempts (<see cref="DeliveryCount"/>). They are rarely needed.
    /// </summary>
    private uint[]? _manyTries;

    /// <summary>For a compacted page: the position in the arrays for each index. Null for a full-size page.</summary>
    private byte[]? _places;

    /// <summary>A lower bound: the page has no message before this index.</summary>
    private int _least;

    public int Epoch { get; private set; }

    public int Queue { get; private set; }

    /// <summary>The offset of the first place.</summary>
    public ulong First { get; private set; }

    public int Count { get; private set; }

    /// <summary>The memory that the page takes, in bytes.</summary>
    public int Bytes { get; private set; } = OverheadBytes + (Length * Unsafe.SizeOf<Message>());

    /// <summary>Whether the page takes no more messages, because later messages of the queue are on another page.</summary>
    public bool IsClosed { get; set; }

    /// <summary>Whether the page has its full size, so that it can be reused once it is empty.</summary>
    public bool IsWhole => _places is null;

    /// <summary>
    /// Whether the page is closed, and compacting it with <see cref="Thin"/> would free more than an eighth of its places.
    /// </summary>
    public bool IsLoose => IsClosed && Count + 1 < _messages.Length - (_messages.Length / ThinPart);

    /// <summary>
    /// The entries from <c>index</c> to the end of the page; empty if the page is compacted or has a column for expiries, groups or leases.
    /// </summary>
    public Span<Message> PlainFrom(int index) =>
        IsWhole && _expiries is null && _links is null && _tries is null ? _messages.AsSpan(index) : default;

    public ref Message this[int index] => ref _messages[PlaceOf(index)];

    public void Begin(int queue, ulong first, int epoch)
    {
        Invariant.Check(Count == 0 && _places is null);
        (Queue, First, Epoch, IsClosed, _least) = (queue, first, epoch, false, 0);
        Generation = 0;
    }

    public MessagePage Copy(int epoch)
    {
        var copy = (MessagePage)MemberwiseClone();
        (copy._messages, copy.Epoch) = ([.. _messages], epoch);
        (copy._expiries, copy._links) = ((ulong[]?)_expiries?.Clone(), (GroupLink[]?)_links?.Clone());
        (copy._tries, copy._manyTries) = ((uint[]?)_tries?.Clone(), (uint[]?)_manyTries?.Clone());
        return copy;
    }

    public void Add() => Count++;

    /// <summary>Adds messages at consecutive places of a page that is not closed.</summary>
    public Span<Message> Add(int index, int count)
    {
        Invariant.Check(IsWhole && _messages[index].State == MessageState.None);
        Count += count;
        return _messages.AsSpan(index, count);
    }

    public ulong ExpiryOf(int index) => _expiries?[PlaceOf(index)] ?? 0;

    public GroupLink ReadLink(int index) => _links is null ? default : _links[PlaceOf(index)];

    /// <summary>A writable reference to the message group of a message. The message must have a group.</summary>
    public ref GroupLink Link(int index) => ref _links![PlaceOf(index)];

    public DeliveryCount TriesOf(int index)
    {
        var (low, high) = (_tries?[PlaceOf(index)] ?? 0, _manyTries?[PlaceOf(index)] ?? 0);
        var packed = BitOperations.RotateRight((low >> 16) | (high >> 16 << 16), DeliveryCount.MarkBits);
        return DeliveryCount.Unpack((ushort)low | (high << 16), packed);
    }

    /// <summary>When the message's lease or delay ends, or when it expires; 0 for never.</summary>
    public ulong DueOf(int index) => this[index].HasOrder ? ExpiryOf(index) : this[index].Deadline;

    public Delivery DeliveryOf(int index) => new(DueOf(index), ExpiryOf(index), ReadLink(index).Group, TriesOf(index));

    public void SetExpiry(int index, ulong expires) => Set(ref _expiries, index, expires, isDefault: expires == 0);

    public void SetGroup(int index, ulong group) => Set(ref _links, index, new GroupLink { Group = group }, isDefault: group == 0);

    public void SetTries(int index, DeliveryCount tries)
    {
        var attempts = BitOperations.RotateLeft(tries.Packed, DeliveryCount.MarkBits);
        var (low, high) = ((ushort)tries.Lease | (attempts << 16), (tries.Lease >> 16) | (attempts >> 16 << 16));
        Set(ref _tries, index, low, isDefault: low == 0);
        Set(ref _manyTries, index, high, isDefault: high == 0);
    }

    /// <summary>Clears a place. References to other messages of the page become invalid.</summary>
    public void Remove(int index)
    {
        var place = PlaceOf(index);
        Invariant.Check(Count > 0 && _messages[place].State != MessageState.None);
        _messages[place] = default;
        _expiries?[place] = 0;
        _links?[place] = default;
        _tries?[place] = 0;
        _manyTries?[place] = 0;
        Count--;
        _least = index == _least ? index + 1 : _least;
        if (IsClosed && Count > 0 && Count < _messages.Length / ThinPart && !IsDraining())
        {
            Thin();
        }
    }

    /// <summary>The index of the first message at or after <c>index</c>; -1 if there is none.</summary>
    public int FindFrom(int index)
    {
        for (var i = Math.Max(index, _least); i < Length; i++)
        {
            if (this[i].State != MessageState.None)
            {
                return i;
            }
        }

        return -1;
    }

    /// <summary>Moves the messages to arrays without gaps. References to them become invalid.</summary>
    public void Thin()
    {
        // Place 0 stays empty. All indexes without a message map to it.
        Span<byte> before = stackalloc byte[Count];
        var (places, used) = (new byte[Length], 0);
        for (var i = FindFrom(0); i >= 0; i = FindFrom(i + 1))
        {
            before[used++] = (byte)PlaceOf(i);
            places[i] = (byte)used;
        }

        Invariant.Check(IsClosed && used == Count && used < Length);
        (_places, Bytes) = (places, OverheadBytes + Length);
        (_messages, _expiries, _links) = (Gather(_messages, before)!, Gather(_expiries, before), Gather(_links, before));
        (_tries, _manyTries) = (Gather(_tries, before), Gather(_manyTries, before));
    }

    /// <summary>Serializes the page for eviction: each array after its length. Only this process reads the result.</summary>
    /// <returns>The number of bytes written, which is less than <see cref="Bytes"/>.</returns>
    public int Save(Span<byte> image)
    {
        var rest = Write(Write(Write(image, _places), _messages), _expiries);
        return image.Length - Write(Write(Write(rest, _links), _tries), _manyTries).Length;
    }

    /// <summary>Fills an empty page from the bytes that Save wrote.</summary>
    public void Load(ColdPage page, ReadOnlySpan<byte> image, int epoch)
    {
        Begin(page.Queue, page.First, epoch);
        if (MemoryMarshal.Read<int>(image) > 0)
        {
            (_messages, _expiries, _links, _tries, _manyTries, Bytes) = (null!, null, null, null, null, OverheadBytes);
        }

        Read(ref image, ref _places);
        Read(ref image, ref _messages!);
        Read(ref image, ref _expiries);
        Read(ref image, ref _links);
        Read(ref image, ref _tries);
        Read(ref image, ref _manyTries);
        foreach (ref readonly var message in _messages.AsSpan())
        {
            Count += message.State == MessageState.None ? 0 : 1;
        }

        IsClosed = true;
        Invariant.Check(image.IsEmpty && Count > 0);
    }

    /// <summary>Removes all messages, so that a whole page can be used again.</summary>
    public void Clear()
    {
        _messages.AsSpan().Clear();
        _expiries.AsSpan().Clear();
        _links.AsSpan().Clear();
        _tries.AsSpan().Clear();
        _manyTries.AsSpan().Clear();
        Count = 0;
    }

    private static Span<byte> Write<T>(Span<byte> image, T[]? column)
        where T : unmanaged
    {
        var bytes = MemoryMarshal.AsBytes(column.AsSpan());
        MemoryMarshal.Write(image, column?.Length ?? 0);
        bytes.CopyTo(image[sizeof(int)..]);
        return image[(sizeof(int) + bytes.Length)..];
    }

    private void Read<T>(ref ReadOnlySpan<byte> image, ref T[]? column)
        where T : unmanaged
    {
        var length = MemoryMarshal.Read<int>(image);
        var bytes = MemoryMarshal.AsBytes(length == 0 ? [] : (column ??= NewColumn<T>(length)).AsSpan());
        image.Slice(sizeof(int), bytes.Length).CopyTo(bytes);
        image = image[(sizeof(int) + bytes.Length)..];
    }

    /// <summary>
    /// Whether a full-size page will probably be empty soon: only its last messages are left, or its first remaining one is leased. Such a
    /// page is not compacted, so that it can be reused.
    /// </summary>
    private bool IsDraining() =>
        IsWhole && ((_least = FindFrom(0)) >= Length - (2 * Length / ThinPart) || _messages[_least].State == MessageState.Leased);

    private int PlaceOf(int index) => _places is null ? index : _places[index];

    private T[] NewColumn<T>(int length)
    {
        Bytes += length * Unsafe.SizeOf<T>();
        return new T[length];
    }

    private void Set<T>(ref T[]? column, int index, T value, bool isDefault)
    {
        if (column is not null || !isDefault)
        {
            (column ??= NewColumn<T>(_messages.Length))[PlaceOf(index)] = value;
        }
    }

    private T[]? Gather<T>(T[]? column, ReadOnlySpan<byte> places)
    {
        if (column is null)
        {
            return null;
        }

        var gathered = NewColumn<T>(places.Length + 1);
        for (var i = 0; i < places.Length; i++)
        {
            gathered[i + 1] = column[places[i]];
        }

        return gathered;
    }
}
