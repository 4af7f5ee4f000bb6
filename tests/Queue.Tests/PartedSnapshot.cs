using System.Buffers;
using Wetware.Core;

namespace Wetware.Queue.Tests;

/// <summary>A snapshot in memory that has parts. It counts the bytes that were written, and the holders of each part.</summary>
internal sealed class PartedSnapshot : IPartWriter, IStoredBytes
{
    private readonly ArrayBufferWriter<byte> _bytes = new();
    private long _referredBytes;

    /// <summary>The parts by their positions.</summary>
    public SortedDictionary<long, Part> Parts { get; } = [];

    /// <summary>The number of new parts after which the disk is full.</summary>
    public int PartsMax { get; init; } = int.MaxValue;

    public int NewParts { get; private set; }

    /// <summary>Bytes of its own file and of its new parts.</summary>
    public long WrittenBytes => Length - _referredBytes;

    public long Length => _bytes.WrittenCount;

    /// <summary>A copy of the whole sequence, as another member receives it.</summary>
    public byte[] ToArray() => _bytes.WrittenSpan.ToArray();

    public void Advance(int count) => _bytes.Advance(count);

    public Memory<byte> GetMemory(int sizeHint = 0) => _bytes.GetMemory(sizeHint);

    public Span<byte> GetSpan(int sizeHint = 0) => _bytes.GetSpan(sizeHint);

    public bool TryRefer(IStoredBytes part)
    {
        if (part is not Hold hold)
        {
            return false;
        }

        Assert.False(hold.IsDisposed || hold.IsDamaged);
        _referredBytes += hold.Length;
        Append(hold.Part);
        return true;
    }

    public IStoredBytes WritePart(ReadOnlySpan<byte> bytes)
    {
        if (NewParts == PartsMax)
        {
            throw new IOException("the disk is full");
        }

        var part = new Part(bytes.ToArray());
        NewParts++;
        Append(part);
        return new Hold(part);
    }

    public void Read(long position, Span<byte> destination) =>
        _bytes.WrittenSpan.Slice((int)position, destination.Length).CopyTo(destination);

    public IStoredBytes? OpenPart(long position) => Parts.TryGetValue(position, out var part) ? new Hold(part) : null;

    public void Dispose()
    {
        // The test keeps the snapshot.
    }

    private void Append(Part part)
    {
        Parts.Add(Length, part);
        _bytes.Write(part.Bytes);
    }

    internal sealed class Part(byte[] bytes)
    {
        public byte[] Bytes => bytes;

        public int Holders { get; set; }

        public bool IsDamaged { get; set; }
    }

    private sealed class Hold : IStoredBytes
    {
        public Hold(Part part)
        {
            Part = part;
            part.Holders++;
        }

        public Part Part { get; }

        public bool IsDisposed { get; private set; }

        public long Length => Part.Bytes.Length;

        public bool IsDamaged => Part.IsDamaged;

        public void Read(long position, Span<byte> destination)
        {
            ObjectDisposedException.ThrowIf(IsDisposed, this);
            Part.Bytes.AsSpan((int)position, destination.Length).CopyTo(destination);
        }

        public void Dispose()
        {
            Part.Holders -= IsDisposed ? 0 : 1;
            IsDisposed = true;
        }
    }
}
