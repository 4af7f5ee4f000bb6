using Wetware.Core;
using Wetware.Raft.Log;

namespace Wetware.Host.Consensus.Storage;

/// <summary>Passes written data on to a stored snapshot, one chunk at a time, so that the state is not in memory twice.</summary>
internal sealed class SnapshotOutput(SnapshotWriter writer) : IPartWriter
{
    private byte[] _buffer = new byte[LogLimits.SnapshotChunkBytes];
    private int _filled;

    public void Advance(int count)
    {
        Invariant.Check(count >= 0 && count <= _buffer.Length - _filled);
        _filled += count;
    }

    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        if (_buffer.Length - _filled < Math.Max(1, sizeHint))
        {
            Flush();
            if (_buffer.Length < sizeHint)
            {
                _buffer = new byte[sizeHint];
            }
        }

        return _buffer.AsMemory(_filled);
    }

    public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    public bool TryRefer(IStoredBytes part)
    {
        Flush();
        return writer.TryRefer(part);
    }

    public IStoredBytes WritePart(ReadOnlySpan<byte> bytes)
    {
        Flush();
        return writer.WritePart(bytes);
    }

    /// <summary>Writes the remaining data at the end.</summary>
    public void Flush()
    {
        writer.Write(_buffer.AsSpan(0, _filled));
        _filled = 0;
    }
}
