using Wetware.Core;

namespace Wetware.Queue.Storage;

/// <summary>
/// A frozen view of all payloads, which one thread at a time can read until it is released. Stored chunks (those with a copy on disk) are
/// read from there, with a read-ahead that grows while the reads are sequential. Invariant: a stored chunk keeps its place and its length
/// until the release, so this view has to remember the content and length of only the other chunks.
/// </summary>
internal sealed class FrozenPayloads
{
    private readonly AppendList<Chunk> _chunks;
    private readonly Dictionary<Chunk, View> _unstored = [];
    private readonly int _number;
    private readonly bool _isLarge;
    private readonly IStoredBytes? _snapshot;
    private readonly Action? _damaged;
    private byte[] _window = [];
    private int _chunk = -1;
    private int _from;
    private int _until;

    /// <param name="chunks">All chunks.</param>
    /// <param name="number">How many frozen views were made before this one.</param>
    /// <param name="filling">The chunk that can still grow.</param>
    /// <param name="cache">Has the chunks that are on no disk yet.</param>
    /// <param name="isLarge">Whether a snapshot should refer to whole chunks.</param>
    public FrozenPayloads(AppendList<Chunk> chunks, int number, Chunk? filling, ChunkCache cache, bool isLarge)
    {
        (_chunks, _number, _snapshot, _isLarge, _damaged) = (chunks, number, cache.Snapshot, isLarge, cache.Damaged);
        Invariant.Check(filling is not { IsStored: true });
        foreach (var chunk in cache.InMemory().Where(static chunk => !chunk.IsStored))
        {
            chunk.IsShared = true;
            _unstored.Add(chunk, new(chunk.Bytes, _snapshot, 0, chunk.Used, isLarge && chunk != filling && chunk.Live > 0));
        }
    }

    /// <summary>The files that <see cref="WriteChunks"/> has created. The chunks take them when this copy is released.</summary>
    public List<(int Chunk, IStoredBytes File)> Written { get; } = [];

    /// <summary>Whether a snapshot should refer to whole chunks.</summary>
    public bool IsLarge => _isLarge;

    /// <summary>
    /// Whether the snapshot of a small state may copy records that are marked as lost. False at cluster level 1, whose releases could not
    /// load such a snapshot.
    /// </summary>
    public bool AllowsLost { get; set; }

    /// <summary>Appends the full chunks of a large state to a snapshot. Only those without a file are written.</summary>
    /// <param name="output">The snapshot; null if it can have no parts.</param>
    /// <param name="appended">Receives the name and the length of each appended chunk.</param>
    /// <param name="usesLabels">Whether the snapshot names chunks by their labels. Otherwise, it counts them from 1 on.</param>
    /// <returns>For each chunk, its name (numeric id) in the snapshot; 0 if it was not appended.</returns>
    /// <exception cref="IOException">A chunk cannot be read or written.</exception>
    public uint[] WriteChunks(IPartWriter? output, List<(uint Name, int Bytes)> appended, bool usesLabels)
    {
        var names = new uint[_chunks.Count];
        for (var i = 0; i < _chunks.Count && output is not null; i++)
        {
            var (bytes, source, _, used, isWhole) = ViewOf(i);
            if (!isWhole)
            {
                continue;
            }

            if (source == _snapshot || !output.TryRefer(source!))
            {
                Written.Add((i, output.WritePart(bytes is null ? Fill(i, 0, used) : bytes.AsSpan(0, used))));
            }

            names[i] = usesLabels ? _chunks.Items[i].Label : (uint)appended.Count + 1;
            appended.Add((names[i], used));
        }

        return names;
    }

    /// <summary>The record of a payload. Valid until the next call.</summary>
    /// <exception cref="IOException">It cannot be read, or is damaged.</exception>
    public ReadOnlySpan<byte> Read(scoped in Message message, int queue, ulong offset)
    {
        var place = message.Payload;
        var length = PayloadRecord.Bytes(place.Length);
        if (length == 0)
        {
            return [];
        }

        var (bytes, _, _, used, _) = ViewOf(place.Chunk);
        if (bytes is not null)
        {
            return PayloadRecord.IsLost(bytes.AsSpan(place.Start), place.Length)
                ? Lost(bytes.AsSpan(place.Start, length), new(queue, offset, place, PayloadHealth.Lost))
                : bytes.AsSpan(place.Start, length);
        }

        if (place.Chunk != _chunk || place.Start < _from || place.Start + length > _until)
        {
            // The read-ahead grows only for sequential reads. Queues that share a chunk are read one after another, which skips around in
            // it.
            var isNext = place.Start == (place.Chunk == _chunk ? _until : 0);
            Fill(place.Chunk, place.Start, Math.Min(Math.Max(length, isNext ? 4 * (_until - _from) : 0), used - place.Start));
        }

        var record = _window.AsSpan(place.Start - _from, length);
        if (PayloadRecord.IsSound(record, queue, offset, message))
        {
            return record;
        }

        // The record is damaged. Reading the whole chunk makes its file check its checksum and report the damage.
        record = Fill(place.Chunk, 0, used).Slice(place.Start, length);
        return PayloadRecord.IsLost(record, place.Length)
            ? Lost(record, new(queue, offset, place, PayloadHealth.Lost))
            : throw new DamagedRecordException(new(queue, offset, place, PayloadHealth.Damaged));
    }

    /// <summary>Lets the payload store use the memory of the chunks again.</summary>
    public void Release()
    {
        foreach (var chunk in _unstored.Keys)
        {
            chunk.IsShared = false;
        }
    }

    private ReadOnlySpan<byte> Lost(ReadOnlySpan<byte> bytes, DamagedRecord record) =>
        AllowsLost || _isLarge ? bytes : throw new DamagedRecordException(record);

    private View ViewOf(int number)
    {
        var chunk = _chunks.Items[number];
        return chunk.UsedSince > _number ? default
            : _unstored.TryGetValue(chunk, out var view) ? view
            : new(null, chunk.File ?? _snapshot, Math.Max(0, chunk.SnapshotPlace), chunk.Used, _isLarge);
    }

    private Span<byte> Fill(int chunk, int start, int bytes)
    {
        var (_, source, position, used, _) = ViewOf(chunk);
        Invariant.Check(source is not null && start + bytes <= used);
        if (_window.Length < bytes)
        {
            _window = LargeArrays.AllocateRounded(bytes);
        }

        try
        {
            source.Read(position + start, _window.AsSpan(0, bytes));
        }
        catch (IOException failure) when (!UncheckedReadException.HasCaused(failure))
        {
            if (_chunks.Items[chunk].MarkDamaged())
            {
                _damaged?.Invoke();
            }

            throw;
        }

        (_chunk, _from, _until) = (chunk, start, start + bytes);
        return _window.AsSpan(0, bytes);
    }

    private readonly record struct View(byte[]? Bytes, IStoredBytes? Source, long Position, int Used, bool IsWhole);
}
