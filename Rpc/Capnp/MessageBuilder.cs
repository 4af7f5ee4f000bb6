using System.Buffers;
using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using Wetware.Core;

namespace Wetware.Capnp;

/// <summary>
/// A message under construction. Its memory is pooled. <see cref="Reset"/> starts the next message in the same memory,
/// <see cref="MessageArena.Dispose()"/> returns the memory. After a message that needed several segments, the next message's first segment
/// is as large as that whole message, up to a limit, so that messages of similar size use one segment. Not safe for concurrent use.
/// </summary>
public sealed class MessageBuilder : MessageArena
{
    private readonly int _firstSegmentBytes;
    private readonly int _nextSegmentBytesMax;
    private readonly bool _isExact;
    private Segment _last;
    private BuildBudget? _budget;
    private long _budgetBytes;

    /// <summary>Creates an empty message.</summary>
    public MessageBuilder()
        : this(Limits.FirstSegmentBytes / 8, Limits.NextSegmentBytesMax / 8) { }

    /// <summary>Creates an empty message.</summary>
    /// <param name="firstSegmentWords">Words (8 bytes) of the first segment.</param>
    /// <param name="nextSegmentWordsMax">
    /// The maximum number of words in each further segment, unless a single object needs more. With 1, each object has its own
    /// segment, which tests use.
    /// </param>
    public MessageBuilder(int firstSegmentWords, int nextSegmentWordsMax = Limits.NextSegmentBytesMax / 8)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(firstSegmentWords);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(nextSegmentWordsMax);
        _firstSegmentBytes = firstSegmentWords * 8;
        _nextSegmentBytesMax = nextSegmentWordsMax * 8;
        // Tiny segments get exactly the requested size. The array pool would round it up.
        _isExact = nextSegmentWordsMax < firstSegmentWords || firstSegmentWords < Limits.FirstSegmentBytes / 8;
        _last = SegmentAt(0);
        Start(_firstSegmentBytes);
    }

    /// <summary>The root pointer.</summary>
    public PointerBuilder Root
    {
        get
        {
            ObjectDisposedException.ThrowIf(SegmentCount == 0, this);
            var first = SegmentAt(0);
            return new PointerBuilder(first, first.Bytes, first.Start);
        }
    }

    /// <summary>Bytes of all segments so far, without the segment table.</summary>
    public long SizeBytes
    {
        get
        {
            var size = 0L;
            for (var i = 0; i < SegmentCount; i++)
            {
                size += SegmentAt(i).Length;
            }

            return size;
        }
    }

    /// <summary>Bytes of the memory that the message holds, whether they are in use or not.</summary>
    public long HeldBytes
    {
        get
        {
            var held = 0L;
            for (var i = 0; i < SegmentCount; i++)
            {
                held += SegmentAt(i).Bytes.Length;
            }

            return held;
        }
    }

    /// <summary>
    /// Counts each segment that the message allocates from this call on against a shared memory budget, until <see cref="LeaveBudget"/>,
    /// <see cref="Reset"/> or disposal.
    /// </summary>
    /// <exception cref="InvalidOperationException">The message has a budget already.</exception>
    public void EnterBudget(BuildBudget budget)
    {
        if (_budget is not null)
        {
            throw new InvalidOperationException("the message is in a budget already");
        }

        _budget = budget;
    }

    /// <summary>Ends the use of the budget and returns its bytes. From then on, the caller must account for the message's memory.</summary>
    public void LeaveBudget()
    {
        _budget?.Give(_budgetBytes);
        _budget = null;
        _budgetBytes = 0;
    }

    /// <summary>Makes a new root struct and clears the old root.</summary>
    public T InitRoot<T>()
        where T : IStructBuilder<T> => T.Wrap(Root.InitStruct(T.Size));

    /// <summary>
    /// A new pointer that nothing refers to. Build an object behind it, then <see cref="PointerBuilder.Disown"/> it to get an orphan: an
    /// object that can be attached elsewhere. The pointer's own word stays in the message, unused.
    /// </summary>
    public PointerBuilder NewPointer()
    {
        var segment = _last;
        var position = Allocate(ref segment, 1);
        Wire.Write(segment.Bytes, position, 0UL);
        return new PointerBuilder(segment, segment.Bytes, position);
    }

    /// <summary>The root for changes in place. A null root becomes a new struct.</summary>
    public T GetRoot<T>()
        where T : IPointerBuilder<T> => T.Get(Root);

    /// <summary>The root as a reader. Reading is limited in nesting depth, but not in the number of words.</summary>
    public PointerReader AsReader() => Root.AsReader();

    /// <summary>Bytes of the segment table on a stream.</summary>
    public int TableBytes => FrameHeader.TableWords(SegmentCount) * 8;

    /// <summary>Bytes of the message on a stream: table and segments.</summary>
    public long FrameBytes => TableBytes + SizeBytes;

    /// <summary>
    /// Writes the segment table. Use it to send the table and the segments (<see cref="MessageArena.GetSegmentBytes"/>) in one gathered
    /// write.
    /// </summary>
    /// <param name="table">At least <see cref="TableBytes"/>.</param>
    public void WriteTable(Span<byte> table)
    {
        table = table[..TableBytes];
        BinaryPrimitives.WriteUInt32LittleEndian(table, (uint)SegmentCount - 1);
        for (var i = 0; i < SegmentCount; i++)
        {
            BinaryPrimitives.WriteUInt32LittleEndian(table[(4 + (i * 4))..], (uint)SegmentAt(i).Length / 8);
        }

        table[(4 + (SegmentCount * 4))..].Clear();
    }

    /// <summary>Writes the message in the stream format.</summary>
    public void WriteTo(IBufferWriter<byte> output)
    {
        ArgumentNullException.ThrowIfNull(output);
        var table = TableBytes;
        WriteTable(output.GetSpan(table));
        output.Advance(table);
        for (var i = 0; i < SegmentCount; i++)
        {
            output.Write(SegmentAt(i).Memory.Span);
        }
    }

    /// <summary>Writes the message in the packed stream format.</summary>
    public void WritePackedTo(IBufferWriter<byte> output)
    {
        ArgumentNullException.ThrowIfNull(output);
        Span<byte> small = stackalloc byte[64];
        var length = TableBytes;
        var rented = length > small.Length ? ByteArrays.Rent(length) : null;
        var table = rented is null ? small[..length] : rented.AsSpan(0, length);
        WriteTable(table);
        Packer.Pack(table, output);
        if (rented is not null)
        {
            ByteArrays.Return(rented);
        }

        for (var i = 0; i < SegmentCount; i++)
        {
            Packer.Pack(SegmentAt(i).Memory.Span, output);
        }
    }

    /// <summary>The message in the stream format, in a new array.</summary>
    public byte[] ToArray()
    {
        var frame = Core.LargeArrays.Allocate(checked((int)FrameBytes));
        WriteTable(frame);
        var offset = TableBytes;
        for (var i = 0; i < SegmentCount; i++)
        {
            var segment = SegmentAt(i).Memory.Span;
            segment.CopyTo(frame.AsSpan(offset));
            offset += segment.Length;
        }

        return frame;
    }

    /// <summary>Clears the message and disposes its capabilities. It keeps its memory for the next message, within limits.</summary>
    public void Reset()
    {
        LeaveBudget();
        Capabilities.Clear();
        var first = SegmentAt(0);
        if (_isExact)
        {
            GiveBack(from: 1);
        }

        if (SegmentCount == 1 && first.Bytes.Length <= Math.Max(Limits.RetainedBytesMax, _firstSegmentBytes))
        {
            ByteArrays.Poison(first.Bytes);
            EndGeneration(first);
            Begin(SegmentAt(0));
            return;
        }

        var wanted = (int)Math.Clamp(SizeBytes, _firstSegmentBytes, Math.Max(Limits.RetainedBytesMax, _firstSegmentBytes));
        GiveBack(from: 0);
        Start(wanted);
    }

    /// <summary>Allocates words, in the preferred segment if possible. They are not cleared.</summary>
    /// <param name="near">The preferred segment. Receives the segment that was used.</param>
    /// <param name="words">The number of words.</param>
    /// <returns>The position of the first word.</returns>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal int Allocate(ref Segment near, int words)
    {
        var position = near.TryAllocate(words);
        return position >= 0 ? position : AllocateElsewhere(out near, words);
    }

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        if (SegmentCount == 0)
        {
            return;
        }

        LeaveBudget();
        Capabilities.Clear();
        GiveBack(from: 0);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private int AllocateElsewhere(out Segment segment, int words)
    {
        ObjectDisposedException.ThrowIf(SegmentCount == 0, this);
        segment = _last;
        var position = _last.TryAllocate(words);
        return position >= 0 ? position : AllocateSegment(out segment, words);
    }

    private int AllocateSegment(out Segment segment, int words)
    {
        if (words > Limits.SegmentWordsMax)
        {
            throw new InvalidOperationException("an object is larger than a segment can be");
        }

        // Double the size of the message, so that the number of segments is logarithmic in it.
        var bytes = (int)Math.Max(words * 8L, Math.Min(SizeBytes, _nextSegmentBytesMax) & ~7L);
        _budget?.Take(bytes);
        _budgetBytes += _budget is null ? 0 : bytes;
        segment = SegmentAt(SegmentCount);
        Attach(segment, bytes);
        SegmentCount++;
        _last = segment;
        return segment.TryAllocate(words);
    }

    private void Start(int bytes)
    {
        var first = SegmentAt(0);
        Attach(first, bytes);
        SegmentCount = 1;
        RemainingWords = long.MaxValue;
        Nesting = Limits.BuilderNestingMax;
        Begin(first);
    }

    private void Begin(Segment first)
    {
        first.End = 0;
        _last = first;
        _ = first.TryAllocate(1);
        Wire.Write(first.Bytes, 0, 0UL);
    }

    private void Attach(Segment segment, int bytes)
    {
        segment.Bytes = ByteArrays.Rent(bytes);
        segment.Start = 0;
        segment.End = 0;
        segment.Capacity = _isExact ? bytes : segment.Bytes.Length & ~7;
    }

    private void GiveBack(int from)
    {
        for (var i = from; i < SegmentCount; i++)
        {
            var segment = SegmentAt(i);
            ByteArrays.Return(segment.Bytes);
            segment.Bytes = [];
            segment.Start = 0;
            segment.End = 0;
            segment.Capacity = 0;
            EndGeneration(segment);
        }

        SegmentCount = from;
    }
}
