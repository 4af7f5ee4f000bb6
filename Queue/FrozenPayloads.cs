using Wetware.Core;

namespace Wetware.Queue;

/// <summary>
/// A copy of all payloads that one thread at a time can read until it is released. Those on a disk are read from there, with more at once
/// as long as they follow each other.
/// </summary>
internal sealed class FrozenPayloads
{
    private readonly (byte[]? Bytes, IStoredBytes? Source, long Position, int Used, bool IsWhole)[] _chunks;
    private readonly IStoredBytes? _snapshot;
    private byte[] _window = [];
    private int _chunk = -1;
    private int _from;
    private int _until;

    /// <param name="chunks">All chunks.</param>
    /// <param name="filling">The chunk that can still grow.</param>
    /// <param name="snapshot">The snapshot from which the machine was loaded; null if no chunk is there.</param>
    /// <param name="isLarge">Whether a snapshot should refer to whole chunks.</param>
    public FrozenPayloads(List<Chunk> chunks, Chunk? filling, IStoredBytes? snapshot, bool isLarge)
    {
        _snapshot = snapshot;
        _chunks = new (byte[]?, IStoredBytes?, long, int, bool)[chunks.Count];
        for (var i = 0; i < _chunks.Length; i++)
        {
            var chunk = chunks[i];
            var isWhole = isLarge && chunk != filling && chunk.Live > 0;
            chunk.IsShared = chunk is { IsStored: false, Bytes: not null };
            _chunks[i] = (
                chunk.IsShared ? chunk.Bytes : null,
                chunk.File ?? snapshot,
                Math.Max(0, chunk.SnapshotPlace),
                chunk.Used,
                isWhole
            );
        }
    }

    /// <summary>The files that <see cref="WriteChunks"/> has created. The chunks take them when this copy is released.</summary>
    public List<(int Chunk, IStoredBytes File)> Written { get; } = [];

    /// <summary>Appends the full chunks of a large state to a snapshot. Only those without a file are written.</summary>
    /// <param name="output">The snapshot; null if it can have no parts.</param>
    /// <param name="lengths">Receives the length of each appended chunk.</param>
    /// <returns>For each chunk, its number in the snapshot, from 1 on; 0 if it was not appended.</returns>
    /// <exception cref="IOException">A chunk cannot be read or written.</exception>
    public int[] WriteChunks(IPartWriter? output, List<int> lengths)
    {
        var numbers = new int[_chunks.Length];
        for (var i = 0; i < _chunks.Length && output is not null; i++)
        {
            var (bytes, source, _, used, isWhole) = _chunks[i];
            if (!isWhole)
            {
                continue;
            }

            if (source == _snapshot || !output.TryRefer(source!))
            {
                Written.Add((i, output.WritePart(bytes is null ? Fill(i, 0, used) : bytes.AsSpan(0, used))));
            }

            lengths.Add(used);
            numbers[i] = lengths.Count;
        }

        return numbers;
    }

    /// <summary>The record of a payload. Valid until the next call.</summary>
    /// <exception cref="IOException">It cannot be read, or is damaged.</exception>
    public ReadOnlySpan<byte> Read(in Message message, int queue, ulong offset)
    {
        var place = message.Payload;
        var length = PayloadRecord.Bytes(place.Length);
        if (length == 0)
        {
            return [];
        }

        if (_chunks[place.Chunk].Bytes is { } bytes)
        {
            return bytes.AsSpan(place.Start, length);
        }

        var used = _chunks[place.Chunk].Used;
        if (place.Chunk != _chunk || place.Start < _from || place.Start + length > _until)
        {
            // Several queues can share a chunk, and their messages are read one queue after another.
            var isNext = place.Start == (place.Chunk == _chunk ? _until : 0);
            Fill(place.Chunk, place.Start, Math.Min(Math.Max(length, isNext ? 4 * (_until - _from) : 0), used - place.Start));
        }

        var record = _window.AsSpan(place.Start - _from, length);
        try
        {
            PayloadRecord.Open(record, queue, offset, message);
            return record;
        }
        catch (IOException)
        {
            // A file notices and reports its damage when it is read as a whole.
            Fill(place.Chunk, 0, used);
            throw;
        }
    }

    private Span<byte> Fill(int chunk, int start, int bytes)
    {
        var (_, source, position, used, _) = _chunks[chunk];
        Invariant.Check(source is not null && start + bytes <= used);
        if (_window.Length < bytes)
        {
            _window = new byte[System.Numerics.BitOperations.RoundUpToPowerOf2((uint)bytes)];
        }

        source.Read(position + start, _window.AsSpan(0, bytes));
        (_chunk, _from, _until) = (chunk, start, start + bytes);
        return _window.AsSpan(0, bytes);
    }
}
