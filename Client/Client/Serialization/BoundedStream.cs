using System.Buffers;
using System.Runtime.InteropServices;
using Wetware.Core.Files;

namespace Wetware.Client.Serialization;

/// <summary>Keeps what is written in memory, and fails a write beyond a limit.</summary>
internal sealed class BoundedStream(int bytesMax) : SequentialStream(FileAccess.Write)
{
    public ArrayBufferWriter<byte> Bytes { get; } = new();

    public bool HasOverflowed { get; private set; }

    public override long Length => Bytes.WrittenCount;

    public override long Position
    {
        get => Length;
        set => throw new NotSupportedException();
    }

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        HasOverflowed |= Length + buffer.Length > bytesMax;
        Bytes.Write(HasOverflowed ? throw new IOException("the state is too large to be compared") : buffer);
    }

    public MemoryStream OpenRead()
    {
        _ = MemoryMarshal.TryGetArray(Bytes.WrittenMemory, out var written);
        return new(written.Array!, written.Offset, written.Count, writable: false);
    }
}
