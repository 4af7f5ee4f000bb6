using Wetware.Core.Files;
using Wetware.Raft.Log;

namespace Wetware.Raft.Driver.Replicas;

/// <summary>The stream from which a machine loads its state. The machine may dispose it.</summary>
/// <param name="reader">The snapshot.</param>
/// <param name="start">Where the machine's bytes begin in it.</param>
internal sealed class SnapshotInput(SnapshotReader reader, long start) : SequentialStream(FileAccess.Read)
{
    // The reader verifies a whole chunk for each read, and a machine may read a few bytes at a time.
    private readonly byte[] _chunk = new byte[LogLimits.SnapshotChunkBytes];
    private ReadOnlyMemory<byte> _unread;
    private long _position;

    /// <summary>The failure of the disk, if any. The state is then incomplete, even if the machine has caught the exception.</summary>
    public Exception? Failure { get; private set; }

    public override long Length => reader.Reference.Bytes - start;

    public override long Position
    {
        get => _position;
        set => throw new NotSupportedException();
    }

    public override int ReadByte()
    {
        byte value = 0;
        return Read(new Span<byte>(ref value)) == 0 ? -1 : value;
    }

    /// <summary>Fills the whole buffer unless the data ends, so that a machine that ignores the result still gets its bytes.</summary>
    public override int Read(Span<byte> buffer)
    {
        var count = (int)Math.Min(buffer.Length, Length - _position);
        for (var rest = buffer[..count]; !rest.IsEmpty; )
        {
            if (_unread.IsEmpty)
            {
                ReadChunk();
            }

            var piece = Math.Min(rest.Length, _unread.Length);
            _unread.Span[..piece].CopyTo(rest);
            _unread = _unread[piece..];
            rest = rest[piece..];
            _position += piece;
        }

        return count;
    }

    private void ReadChunk()
    {
        try
        {
            var chunk = reader.ReadChunk(start + _position);
            chunk.CopyTo(_chunk);
            _unread = _chunk.AsMemory(0, chunk.Length);
        }
        catch (Exception failure) when (failure is IOException or LogException)
        {
            Failure ??= failure;
            throw;
        }
    }
}
