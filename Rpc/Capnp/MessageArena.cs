using System.ComponentModel;
using System.Runtime.CompilerServices;
using Wetware.Core;

namespace Wetware.Capnp;

/// <summary>
/// The base class of message readers and builders: the segments of a message, the number of words that may still be read from it, and its
/// capabilities. Not safe for concurrent use, except that several threads can read. Concurrent reads may then count fewer words against the
/// traversal limit than they read.
/// </summary>
public abstract class MessageArena : IDisposable
{
    private readonly CapabilityTable _capabilities = new();
    private Segment?[] _segments = new Segment?[4];

    // Threads that read one message share this without a barrier. A lost update only makes the traversal limit less exact.
    private long _budgetWords;

    private protected MessageArena() { }

    /// <summary>The capabilities that pointers of this message refer to by index. The message owns them.</summary>
    public CapabilityTable Capabilities => _capabilities;

    /// <summary>The number of segments.</summary>
    public int SegmentCount { get; private protected set; }

    /// <summary>The number of words that may still be read before the traversal limit is exceeded.</summary>
    public long RemainingWords
    {
        get => _budgetWords;
        private protected set => _budgetWords = value;
    }

    /// <summary>The deepest nesting of pointers that is followed from the root.</summary>
    internal int Nesting { get; private protected set; }

    /// <summary>The bytes of one segment. They stay valid, as <see cref="DataReader.Memory"/> does.</summary>
    public ReadOnlyMemory<byte> GetSegmentBytes(int index) => Lend(DangerousGetSegmentBytes(index), _segments[index]!.Bytes);

    /// <summary>The bytes of one segment in place. Once the message has ended, the memory shows the data of other messages.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public ReadOnlyMemory<byte> DangerousGetSegmentBytes(int index)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(index);
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(index, SegmentCount);
        return _segments[index]!.Memory;
    }

    /// <summary>Frees the message's memory and capabilities. Its readers and builders must not be used afterwards.</summary>
    public void Dispose()
    {
        Dispose(true);
        GC.SuppressFinalize(this);
    }

    /// <summary>Frees the message's memory and capabilities.</summary>
    /// <param name="disposing">True unless run by a finalizer.</param>
    protected abstract void Dispose(bool disposing);

    /// <summary>
    /// Ends a message that another thread may be using at this moment. Its readers and builders become stale, and an access that has begun
    /// finds the message as it was. The caller must leave the message and its memory to the garbage collector.
    /// </summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public void Abandon()
    {
        Capabilities.Clear();
        foreach (var segment in _segments)
        {
            segment?.Generation += 1;
        }
    }

    /// <summary>Charges words that are about to be read to the traversal limit.</summary>
    /// <param name="words">Their number.</param>
    /// <param name="isCovered">Whether the caller has seen that enough are left.</param>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal void Charge(int words, bool isCovered = false)
    {
        if ((_budgetWords -= words) < 0 && !isCovered)
        {
            Exhausted();
        }
    }

    /// <summary>The segment with the id that a far pointer (a pointer into another segment) names.</summary>
    internal Segment GetSegment(uint id)
    {
        if (id >= (uint)SegmentCount)
        {
            DecodeException.Throw("a far pointer refers to a missing segment");
        }

        return _segments[id]!;
    }

    /// <summary>Returns a part of a segment's array as memory that outlives the message.</summary>
    internal ReadOnlyMemory<byte> Lend(ReadOnlyMemory<byte> part, byte[] array) => Reuses(array) ? LargeArrays.Copy(part.Span) : part;

    /// <summary>Whether another message will get an array of this one.</summary>
    private protected virtual bool Reuses(byte[] array) => true;

    /// <summary>Makes the readers and builders of a segment stale. Afterwards, get the segment from <see cref="SegmentAt"/> again.</summary>
    private protected void EndGeneration(Segment segment)
    {
        // Before the counter wraps around, a new object takes over. So an old reader never finds its generation again.
        if (++segment.Generation == ushort.MaxValue)
        {
            _segments[segment.Id] = segment.Succeed();
        }
    }

    /// <summary>The segment object for an id. It is created once and reused.</summary>
    private protected Segment SegmentAt(int id)
    {
        if (id >= _segments.Length)
        {
            Array.Resize(ref _segments, Math.Max(id + 1, _segments.Length * 2));
        }

        return _segments[id] ??= new Segment(this, id);
    }

    /// <summary>Whether reading may go on although the traversal limit is used up.</summary>
    private protected virtual bool MayReadOn() => false;

    [MethodImpl(MethodImplOptions.NoInlining)]
    private void Exhausted()
    {
        if (MayReadOn())
        {
            _budgetWords = long.MaxValue;
            return;
        }

        // Reset the budget to zero, so that further reads fail too and the counter cannot wrap around.
        _budgetWords = 0;
        throw new DecodeException("reading the message exceeds its traversal limit");
    }
}
