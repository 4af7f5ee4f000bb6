using System.Runtime.CompilerServices;
using System.Text;

namespace Wetware.Capnp;

/// <summary>
/// A pointer of any kind in a message under construction (AnyPointer). It needs no disposal, and is valid as long as its message is
/// neither reset nor disposed.
/// </summary>
public readonly struct PointerBuilder : IPointerBuilder<PointerBuilder>
{
    private readonly Segment _segment;
    private readonly byte[] _bytes;
    private readonly int _position;
    private readonly ushort _generation;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal PointerBuilder(Segment segment, byte[] bytes, int position)
    {
        _segment = segment;
        _generation = segment.Generation;
        _bytes = bytes;
        _position = position;
    }

    /// <summary>Whether the pointer is null.</summary>
    public bool IsNull => Wire.Read<ulong>(Live.Bytes, _position) == 0;

    /// <summary>The kind of object that the pointer refers to.</summary>
    public PointerKind Kind => WireReader.KindOf(Live, _bytes, _position);

    /// <summary>The message that contains the pointer.</summary>
    public MessageBuilder Message => WireBuilder.BuilderOf(Live);

    internal Segment Segment => Live;

    // After a reset or disposal, the message's arrays may belong to another message. So every access checks that this builder is not stale.
    private Segment Live
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get
        {
            _segment.Check(_generation);
            return _segment;
        }
    }

    /// <inheritdoc/>
    public static PointerBuilder Get(PointerBuilder pointer) => pointer;

    /// <summary>The pointer as a reader.</summary>
    public PointerReader AsReader() => new(Live, _generation, _bytes, _position, Live.Arena.Nesting);

    /// <summary>The object behind the pointer, for changes in place.</summary>
    public T Get<T>()
        where T : IPointerBuilder<T> => T.Get(this);

    /// <summary>Makes a new struct.</summary>
    public T Init<T>()
        where T : IStructBuilder<T> => T.Wrap(InitStruct(T.Size));

    /// <summary>Makes a new list.</summary>
    public T Init<T>(int count)
        where T : IListBuilder<T> => T.Init(this, count);

    /// <summary>Makes a new zero-initialized struct, and clears the old object.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public StructBuilder InitStruct(StructSize size) => WireBuilder.InitStruct(Live, _bytes, _position, size);

    /// <summary>
    /// The struct behind the pointer, for changes in place. A null pointer becomes a new struct. A struct that is too small is copied to a
    /// new, larger place in the message.
    /// </summary>
    public StructBuilder GetStruct(StructSize size) => WireUpgrade.GetStruct(Live, _position, size);

    /// <summary>Makes a new list whose elements are all zero or null, and clears the old object.</summary>
    public ListBuilder InitList(ElementSize size, int count) => WireBuilder.InitList(Live, _position, size, count);

    /// <summary>Makes a new list of zero-initialized structs, and clears the old object.</summary>
    public ListBuilder InitStructList(StructSize size, int count) => WireBuilder.InitStructList(Live, _position, size, count);

    /// <summary>The list behind the pointer, for changes in place; empty if the pointer is null.</summary>
    public ListBuilder GetList() => WireUpgrade.GetList(Live, _position);

    /// <summary>
    /// The list of structs behind the pointer, for changes in place. Elements that are too small or not structs are copied to a new, larger
    /// place in the message.
    /// </summary>
    public ListBuilder GetStructList(StructSize size) => WireUpgrade.GetStructList(Live, _position, size);

    /// <summary>Makes the pointer null, clears the object and disposes its capabilities.</summary>
    public void Clear() => WireEraser.Erase(Live, _position);

    /// <summary>
    /// Changes the length of the list: in place if it becomes shorter or is the last object of its segment, otherwise by moving it. Get
    /// the list again afterwards.
    /// </summary>
    public ListBuilder ResizeList(int count) => WireResizer.Resize(Live, _position, count);

    /// <summary>Truncates text.</summary>
    /// <param name="bytes">The number of UTF-8 bytes to keep.</param>
    public void TruncateText(int bytes)
    {
        var text = DataBuilder.Get(this);
        ArgumentOutOfRangeException.ThrowIfNegative(bytes);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(bytes, Math.Max(0, text.Length - 1));
        if (text.Length > 0)
        {
            text.Span[bytes..].Clear();
            _ = ResizeList(bytes + 1);
        }
    }

    /// <summary>Detaches the object from the pointer, which becomes null.</summary>
    public Orphan Disown()
    {
        var target = Live;
        var pointer = WireBuilder.Follow(ref target, _position, out var start);
        WireUpgrade.ClearPad(Live, _position);
        Wire.Write(_bytes, _position, 0UL);
        return new Orphan(target, pointer, start);
    }

    /// <summary>Attaches an orphan (an object without a pointer) of the same message, and clears the old object.</summary>
    public void Adopt(Orphan orphan)
    {
        ArgumentNullException.ThrowIfNull(orphan);
        orphan.AdoptInto(Live, _position);
    }

    /// <summary>Copies text.</summary>
    public void SetText(ReadOnlySpan<char> text)
    {
        // Most text is ASCII, so first try to encode it with one byte per character.
        var segment = Live;
        if (text.Length < Limits.ListElementsMax)
        {
            var start = WireBuilder.InitBytes(ref segment, _position, text.Length + 1);
            if (Ascii.FromUtf16(text, segment.Bytes.AsSpan(start, text.Length), out _) == System.Buffers.OperationStatus.Done)
            {
                return;
            }
        }

        SetTextOfAnyKind(text);
    }

    /// <summary>Copies UTF-8 text. Pass it without a NUL terminator, which this method adds.</summary>
    public void SetText(ReadOnlySpan<byte> utf8)
    {
        var segment = Live;
        var start = WireBuilder.InitBytes(ref segment, _position, checked(utf8.Length + 1));
        utf8.CopyTo(segment.Bytes.AsSpan(start, utf8.Length));
    }

    /// <summary>Copies bytes.</summary>
    public void SetData(ReadOnlySpan<byte> data)
    {
        var segment = Live;
        var start = WireBuilder.InitBytes(ref segment, _position, data.Length);
        data.CopyTo(segment.Bytes.AsSpan(start, data.Length));
    }

    /// <summary>Copies the object of another pointer.</summary>
    public void Set(PointerReader value) => WireCopier.CopyPointer(value, Live, _position);

    /// <summary>Copies a struct.</summary>
    public void Set(StructReader value) => WireCopier.CopyStruct(value, Live, _position);

    /// <summary>Copies a list.</summary>
    public void Set(ListReader value) => WireCopier.CopyList(value, Live, _position);

    /// <summary>Copies text.</summary>
    public void Set(TextReader value) => SetText(value.Utf8);

    /// <summary>Copies bytes.</summary>
    public void Set(DataReader value) => SetData(value.Span);

    /// <summary>Copies a struct.</summary>
    public void Set<T>(T value)
        where T : struct, IStructReader<T> => Set(value.Raw);

    /// <summary>Adds a capability.</summary>
    /// <param name="capability">The message takes ownership. Null makes the pointer null.</param>
    public void SetCapability(ICapability? capability)
    {
        Clear();
        if (capability is not null)
        {
            SetCapabilityIndex(Live.Arena.Capabilities.Add(capability));
        }
    }

    /// <summary>Makes the pointer refer to an entry of the message's capability table. The entry may be added later.</summary>
    public void SetCapabilityIndex(uint index)
    {
        Clear();
        WirePointer.Capability(index).Store(_bytes, _position);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private void SetTextOfAnyKind(ReadOnlySpan<char> text)
    {
        var bytes = Encoding.UTF8.GetByteCount(text);
        if (!IsNull && bytes < Limits.ListElementsMax)
        {
            // The failed attempt to encode ASCII has allocated a list of bytes. It is usually the last object of its segment, so it grows
            // in place.
            _ = ResizeList(bytes + 1);
            var grown = DataBuilder.Get(this).Span;
            _ = Encoding.UTF8.GetBytes(text, grown);
            grown[^1] = 0;
            return;
        }

        throw new InvalidOperationException("text has 2^29 - 2 bytes at most");
    }
}
