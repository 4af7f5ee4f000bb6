using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Wetware.Capnp;
using Wetware.Core;
using Wetware.Core.Threading;

namespace Wetware.Rpc.Transport;

/// <summary>
/// A message as transports see it: segments to send after a table of their lengths, and a reference count. Invariant: the count is zero
/// only while the message is in its pool.
/// </summary>
internal abstract class FramedMessage
{
    private static readonly ObjectPool<MessageBuilder> s_builders = new(Limits.PooledObjectsMax);

    private MessageBuilder? _builder;
    private long _sizeBytes;
    private long _heapBytes;
    private int _references;

    /// <summary>The size on the wire in bytes. For a message under construction, the size so far.</summary>
    public long SizeBytes => _sizeBytes != 0 ? _sizeBytes : Builder.SizeBytes + HeaderBytes(Builder.SegmentCount);

    /// <summary>The memory that the message takes, in bytes: at least <see cref="SizeBytes"/>. The message must be complete.</summary>
    public long HeapBytes
    {
        get
        {
            Invariant.Check(_heapBytes >= _sizeBytes && _sizeBytes > 0);
            return _heapBytes;
        }
    }

    /// <summary>The number of segments of a message that was built.</summary>
    public int SegmentCount => Builder.SegmentCount;

    /// <summary>Whether the caller has the only reference.</summary>
    private protected bool IsUnshared => Volatile.Read(ref _references) == 1;

    /// <summary>The builder of the message.</summary>
    private protected MessageBuilder Builder => _builder!;

    /// <summary>Bytes of the segment table.</summary>
    public static int HeaderBytes(int segments) => (((segments + 1) * sizeof(uint)) + 7) & ~7;

    /// <summary>The size on the wire in bytes, from a segment table that <see cref="WriteHeader"/> wrote.</summary>
    public static long SizeOf(ReadOnlySpan<byte> header)
    {
        var segments = BinaryPrimitives.ReadInt32LittleEndian(header) + 1;
        long bytes = HeaderBytes(segments);
        for (var i = 0; i < segments; i++)
        {
            bytes += 8L * BinaryPrimitives.ReadUInt32LittleEndian(header[((i + 1) * sizeof(uint))..]);
        }

        return bytes;
    }

    /// <summary>Marks the message as completely built.</summary>
    public void Seal()
    {
        _sizeBytes = Builder.SizeBytes + HeaderBytes(Builder.SegmentCount);
        _heapBytes = Builder.HeldBytes + HeapCosts.Message;
    }

    /// <summary>The bytes of a segment.</summary>
    public ArraySegment<byte> SegmentBytes(int index)
    {
        var isArray = MemoryMarshal.TryGetArray(Builder.DangerousGetSegmentBytes(index), out var segment);
        Invariant.Check(isArray);
        return segment;
    }

    /// <summary>Writes the segment table.</summary>
    /// <param name="header">Exactly <see cref="HeaderBytes"/> long.</param>
    public void WriteHeader(Span<byte> header)
    {
        var segments = SegmentCount;
        Invariant.Check(header.Length == HeaderBytes(segments));
        BinaryPrimitives.WriteUInt32LittleEndian(header, (uint)(segments - 1));
        for (var i = 0; i < segments; i++)
        {
            BinaryPrimitives.WriteUInt32LittleEndian(header[((i + 1) * sizeof(uint))..], (uint)(SegmentBytes(i).Count / 8));
        }

        if (segments % 2 == 0)
        {
            BinaryPrimitives.WriteUInt32LittleEndian(header[^sizeof(uint)..], 0);
        }
    }

    /// <summary>Releases a reference. The last release disposes the capabilities, so it must not be called under a lock.</summary>
    public void Release()
    {
        var left = Interlocked.Decrement(ref _references);
        Invariant.Check(left >= 0);
        if (left == 0)
        {
            _sizeBytes = _heapBytes = 0;
            Recycle();
        }
    }

    /// <summary>Sets the first reference of a message from the pool.</summary>
    private protected void Begin()
    {
        Invariant.Check(_references == 0 && _sizeBytes == 0);
        _references = 1;
    }

    /// <summary>
    /// Takes a builder from the pool. Received messages get no builder, because a builder takes more memory than most messages.
    /// </summary>
    private protected void BeginBuilding()
    {
        Invariant.Check(_builder is null);
        _builder = s_builders.TryRent() ?? new MessageBuilder(Limits.MessageBytesKept / 8);
    }

    /// <summary>Returns the builder to the pool.</summary>
    private protected void EndBuilding()
    {
        var builder = Builder;
        _builder = null;
        builder.Reset();
        s_builders.Return(builder);
    }

    /// <summary>Like <see cref="EndBuilding"/>, but leaves the builder to the garbage collector.</summary>
    private protected void AbandonBuilder()
    {
        Builder.LeaveBudget();
        Builder.Abandon();
        _builder = null;
    }

    /// <summary>Records the size of a received message.</summary>
    private protected void Arrived(Frame frame) => (_sizeBytes, _heapBytes) = (frame.Length, frame.Bytes.Length + HeapCosts.Message);

    /// <summary>Adds a reference.</summary>
    private protected void Hold()
    {
        var now = Interlocked.Increment(ref _references);
        Invariant.Check(now > 1);
    }

    /// <summary>Returns the message to the pool, after the last release.</summary>
    private protected abstract void Recycle();
}
