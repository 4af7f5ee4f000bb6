using Wetware.Core;

namespace Wetware.Queue.Storage;

/// <summary>
/// What was read ahead for the next command. Prefetching starts with a cache miss and ends some commands after the last miss, so a state
/// that fits in memory does not pay for it.
/// </summary>
/// <param name="bytesMax">The memory budget for one command's reads. <see cref="BytesMax"/> applies too.</param>
internal sealed class PrefetchBuffer(long bytesMax)
{
    /// <summary>
    /// The number of commands for which prefetching stays on after a miss. It is more than it takes to consume one chunk of small messages
    /// by leasing and acking them one at a time.
    /// </summary>
    private const int ActiveCommands = 32 << 10;

    /// <summary>
    /// The maximum prefetched bytes for one command: enough for a full batch of keys, each in another leaf. The command reads anything
    /// beyond that from the disk while it is applied.
    /// </summary>
    private const int BytesMax = 8 << 20;

    /// <summary>
    /// The maximum rounds of prefetching for one command. Each can reveal further reads: a page of messages names the chunks of their
    /// payloads.
    /// </summary>
    private const int RoundsMax = 8;

    private readonly Dictionary<(IStoredBytes File, int Position, int Length), ColdRead> _reads = [];
    private readonly List<ColdRead> _missing = [];
    private long _commands;
    private long _activeUntil;
    private long _blocksUntil;
    private int _bytes;
    private int _rounds;

    public bool IsActive => _commands < _activeUntil && _rounds < RoundsMax;

    /// <summary>
    /// Whether a single record was recently missing from the operating system's page cache. Only then is it worth looking up each key in
    /// advance.
    /// </summary>
    public bool WantsBlocks => _commands < _blocksUntil;

    /// <summary>Returns whether a range can be read without a wait. Otherwise <see cref="TakeMissing"/> lists it once.</summary>
    public bool Request(IStoredBytes file, int position, int length, ReadKind kind)
    {
        if (_reads.TryGetValue((file, position, length), out var known))
        {
            return known.IsFetched;
        }

        if (_bytes + length > Math.Min(bytesMax, BytesMax))
        {
            return false;
        }

        var read = new ColdRead(file, position, length);
        _reads.Add((file, position, length), read);
        _bytes += length;
        if (!read.TryFetchCached())
        {
            _missing.Add(read);
            CountMiss(kind);
        }

        return read.IsFetched;
    }

    /// <summary>Ends a round of prefetching, and returns the reads that the caller must perform.</summary>
    public ColdRead[] TakeMissing()
    {
        var missing = _missing.ToArray();
        _missing.Clear();
        _rounds++;
        return missing;
    }

    /// <summary>Reads from this buffer or the operating system's page cache. Returns false if the caller must wait for the disk.</summary>
    public bool TryRead(IStoredBytes file, int position, Span<byte> destination, ReadKind kind)
    {
        var read = _reads.GetValueOrDefault((file, position, destination.Length));
        if (read?.TryCopy(file, position, destination) == true || file.TryReadCached(position, destination))
        {
            return true;
        }

        CountMiss(kind);
        return false;
    }

    public void EndCommand()
    {
        foreach (var (_, read) in _reads)
        {
            read.Release();
        }

        _reads.Clear();
        _bytes = 0;
        _rounds = 0;
        _commands++;
    }

    private void CountMiss(ReadKind kind)
    {
        _activeUntil = _commands + ActiveCommands;
        if (kind == ReadKind.Block)
        {
            _blocksUntil = _activeUntil;
        }
    }
}
