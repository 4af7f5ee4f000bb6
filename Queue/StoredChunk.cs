using Wetware.Core;
using Wetware.Queue.Storage;

namespace Wetware.Queue;

/// <summary>A chunk of payloads on a disk, which any thread can verify while its <c>QueueMachine</c> keeps running.</summary>
internal sealed class StoredChunk
{
    private readonly IStoredBytes _source;
    private readonly long _position;
    private readonly Chunk _chunk;

    internal StoredChunk(Chunk chunk, IStoredBytes source, long position) =>
        (_chunk, Number, Bytes, _source, _position) = (chunk, chunk.Number, chunk.Used, source, position);

    /// <summary>The chunk's number in this replica's <c>QueueMachine</c>.</summary>
    public int Number { get; }

    /// <summary>The chunk's length in bytes.</summary>
    public int Bytes { get; }

    /// <summary>Whether <see cref="Verify"/> has found its file damaged.</summary>
    internal bool HasFailed { get; private set; }

    /// <summary>
    /// Reads the chunk. Returns false if it cannot be read or has a payload that is marked as lost. It should then be passed to
    /// <see cref="PayloadRepair.Report"/>.
    /// </summary>
    /// <param name="buffer">Room for at least <see cref="Bytes"/>.</param>
    public bool Verify(Span<byte> buffer)
    {
        try
        {
            _source.Read(_position, buffer[..Bytes]);
            if (PayloadRecord.HasLost(buffer[..Bytes]))
            {
                return false;
            }

            _chunk.IsUnread = false;
            return true;
        }
        catch (Exception failure) when (failure is IOException or ObjectDisposedException)
        {
            // The chunk need not be damaged: the QueueMachine may have freed it in the meantime.
            HasFailed = !UncheckedReadException.HasCaused(failure);
            return false;
        }
    }

    internal bool IsAt((IStoredBytes Source, long Position) place) => place == (_source, _position);
}
