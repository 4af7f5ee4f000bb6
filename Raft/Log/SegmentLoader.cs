using Wetware.Core;

namespace Wetware.Raft.Log;

/// <summary>
/// Reads whole segments into memory. While one is processed, the next one is read, so that disk and processor work at the same time. The
/// newest segment is read first, to find the chain of segments, and stays in memory until it is replayed.
/// </summary>
internal sealed class SegmentLoader(IFileSystem files)
{
    private const int PieceBytes = 1 << 20;

    private readonly Queue<byte[]> _idle = new();
    private IBackgroundWork? _work;
    private byte[]? _loading;

    /// <summary>Reads the first bytes of a segment.</summary>
    /// <exception cref="ShortReadException">The file is too short.</exception>
    public Span<byte> Peek(IFile file, ulong number, int bytes)
    {
        var start = new byte[bytes];
        Require(file.ReadAt(start, 0), bytes, number);
        return start;
    }

    /// <summary>Reads a segment that may be mostly unwritten. The memory for the unwritten rest is never touched.</summary>
    /// <exception cref="ShortReadException">The file was truncated.</exception>
    public byte[] Load(IFile file, ulong number, int bytes, out int zeroBytes)
    {
        zeroBytes = bytes;
        var segment = LargeArrays.AllocateZeroed(bytes);
        var piece = new byte[Math.Min(PieceBytes, bytes)];
        for (var at = 0; at < bytes; at += piece.Length)
        {
            var part = piece.AsSpan(0, Math.Min(piece.Length, bytes - at));
            Require(at + file.ReadAt(part, at), at + part.Length, number);
            if (part.ContainsAnyExcept((byte)0))
            {
                part.CopyTo(segment.AsSpan(at));
                zeroBytes = bytes - at - part.Length;
            }
        }

        return segment;
    }

    /// <summary>Starts to read the first <paramref name="bytes"/> of a segment. <see cref="Take"/> must follow.</summary>
    public void Start(IFile file, ulong number, int bytes, int segmentBytes)
    {
        Invariant.Check(_work is null);
        var buffer = _idle.TryDequeue(out var idle) && idle.Length >= bytes ? idle : LargeArrays.Allocate(segmentBytes);
        _loading = buffer;
        _work = files.Start(() => Require(file.ReadAt(buffer.AsSpan(0, bytes), 0), bytes, number));
    }

    /// <summary>Waits for the segment that is being read. The caller must pass the buffer to <c>Return</c> afterwards.</summary>
    /// <exception cref="ShortReadException">The file is too short.</exception>
    public byte[] Take()
    {
        var work = _work!;
        _work = null;
        work.Wait();
        return _loading!;
    }

    public void Return(byte[] buffer) => _idle.Enqueue(buffer);

    private void Require(int read, int bytes, ulong number)
    {
        if (read != bytes)
        {
            throw new ShortReadException($"segment {FileNames.Segment(number)} of {files.Name} ended after {read} of {bytes} bytes");
        }
    }
}
