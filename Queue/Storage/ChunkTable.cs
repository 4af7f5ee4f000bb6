using Wetware.Core;

namespace Wetware.Queue.Storage;

/// <summary>The payload chunks by their numbers. Freed chunks are reused.</summary>
internal sealed class ChunkTable
{
    private readonly Stack<Chunk> _free = new();
    private readonly HashSet<uint> _labels = [];
    private AppendList<Chunk> _all;
    private int _freezes;
    private uint _lastLabel;

    /// <summary>All chunks, also unused ones.</summary>
    public IEnumerable<Chunk> All => Enumerable.Range(0, _all.Count).Select(number => this[number]);

    public ReadOnlySpan<Chunk> Items => _all.Items;

    public Chunk this[int number] => _all.Items[number];

    /// <summary>Takes an unused chunk.</summary>
    /// <param name="label">Its <see cref="Chunk.Label"/>, which must be free; 0 for a new one.</param>
    public Chunk Take(uint label = 0)
    {
        while (label == 0)
        {
            label = _labels.Contains(++_lastLabel) ? 0 : _lastLabel;
        }

        Invariant.Check(_labels.Add(label));
        if (!_free.TryPop(out var chunk))
        {
            Invariant.Check(_all.Count < Limits.PayloadChunksMax);
            chunk = new Chunk(_all.Count);
            _all.Add(chunk);
        }

        chunk.Label = label;
        chunk.UsedSince = _freezes;
        chunk.IsUnread = false;
        return chunk;
    }

    public void Return(Chunk chunk)
    {
        Invariant.Check(chunk.UsedSince <= _freezes && chunk is { Bytes: null, IsStored: false });
        Invariant.Check(_labels.Remove(chunk.Label));
        chunk.UsedSince = int.MaxValue;
        _free.Push(chunk);
    }

    /// <summary>Returns a frozen view of the chunks. No chunk may be passed to <see cref="Return"/> until the view is released.</summary>
    public FrozenPayloads Freeze(Chunk? filling, ChunkCache cache, bool isLarge) => new(_all, _freezes++, filling, cache, isLarge);
}
