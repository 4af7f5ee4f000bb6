using System.Buffers;
using System.Buffers.Binary;
using Wetware.Core.Files;

namespace Wetware.Host.Services.Machines.Runner;

/// <summary>
/// Writes a section of a snapshot whose length is not known in advance: chunks, each preceded by its length, and then a length of zero.
/// </summary>
/// <param name="output">Receives the section; null to discard it.</param>
/// <param name="written">Sees the content of each chunk.</param>
internal sealed class ChunkWriter(IBufferWriter<byte>? output, Action<ReadOnlySpan<byte>>? written = null)
    : SequentialStream(FileAccess.Write)
{
    private readonly byte[] _chunk = new byte[Limits.ChunkBytes];
    private int _filled;
    private long _length;
    private bool _hasEnded;

    /// <summary>Whether a write to the output has thrown. If so, a failed save is not the fault of the application's code.</summary>
    public bool HasOutputFailed { get; private set; }

    public override long Length => _length;

    public override long Position
    {
        get => _length;
        set => throw new NotSupportedException();
    }

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        ObjectDisposedException.ThrowIf(_hasEnded, this);
        _length += buffer.Length;
        while (!buffer.IsEmpty)
        {
            var count = Math.Min(buffer.Length, _chunk.Length - _filled);
            buffer[..count].CopyTo(_chunk.AsSpan(_filled));
            buffer = buffer[count..];
            if ((_filled += count) == _chunk.Length)
            {
                WriteChunk();
            }
        }
    }

    public override void WriteByte(byte value) => Write([value]);

    /// <summary>Ends the section. Dispose does not end it, because the application's code may dispose of the stream.</summary>
    public void End()
    {
        if (_filled > 0)
        {
            WriteChunk();
        }

        WriteChunk();
        _hasEnded = true;
    }

    private void WriteChunk()
    {
        if (HasOutputFailed)
        {
            throw new IOException("an earlier part of the snapshot could not be written");
        }

        if (output is not null)
        {
            HasOutputFailed = true;
            BinaryPrimitives.WriteInt32LittleEndian(output.GetSpan(sizeof(int)), _filled);
            output.Advance(sizeof(int));
            output.Write(_chunk.AsSpan(0, _filled));
            HasOutputFailed = false;
        }

        written?.Invoke(_chunk.AsSpan(0, _filled));
        _filled = 0;
    }
}
