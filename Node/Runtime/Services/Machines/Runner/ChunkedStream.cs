using Wetware.Core.Files;

namespace Wetware.Host.Services.Machines.Runner;

/// <summary>
/// The stream from which an application's state machine loads its state. It behaves the same whether the machine loads a snapshot at its
/// start, or a second instance loads one to verify it.
/// </summary>
internal abstract class ChunkedStream() : SequentialStream(FileAccess.Read)
{
    private ReadOnlyMemory<byte> _rest;

    /// <summary>Fills the buffer, unless the stream ends.</summary>
    public sealed override int Read(Span<byte> buffer)
    {
        var done = 0;
        while (done < buffer.Length && !(_rest = _rest.IsEmpty ? NextChunk() : _rest).IsEmpty)
        {
            var count = Math.Min(buffer.Length - done, _rest.Length);
            _rest.Span[..count].CopyTo(buffer[done..]);
            _rest = _rest[count..];
            done += count;
        }

        return done;
    }

    public sealed override int ReadByte()
    {
        Span<byte> one = stackalloc byte[1];
        return Read(one) == 1 ? one[0] : -1;
    }

    /// <summary>Returns the next bytes, which are valid until the next call; none at the end.</summary>
    protected abstract ReadOnlyMemory<byte> NextChunk();
}
