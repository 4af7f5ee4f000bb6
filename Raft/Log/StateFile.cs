using Wetware.Raft.Log.Format;

namespace Wetware.Raft.Log;

/// <summary>
/// The file with each group's hard state and first index as they were when log segments were last deleted. A group has a pair of slots (its
/// two twins), in separate sectors, so that one damaged or half-written sector leaves the other copy.
/// </summary>
internal sealed class StateFile : IDisposable
{
    private readonly IFile _file;
    private readonly int _sectorBytes;
    private readonly uint _salt;
    private readonly byte[] _sector;

    // For each pair, the twin that WriteAgain writes first.
    private readonly Dictionary<int, int> _expendable = [];
    private readonly Dictionary<(int Pair, int Twin), StateSlot> _written = [];
    private int _pairs;

    private StateFile(IFile file, int sectorBytes, ulong incarnation, int pairs)
    {
        _file = file;
        _sectorBytes = sectorBytes;
        _salt = StateSlot.Salt(incarnation);
        _sector = new byte[sectorBytes];
        _pairs = pairs;
    }

    public IFile File => _file;

    /// <summary>The number of slot pairs that had a damaged slot when the file was opened.</summary>
    public int DamagedAtOpen { get; private set; }

    /// <summary>What was last written to each slot, from which a damaged one is repaired.</summary>
    public IReadOnlyDictionary<(int Pair, int Twin), StateSlot> Written => _written;

    /// <summary>Creates an empty state file. The caller must sync the folder.</summary>
    public static StateFile Create(IFileSystem files, int sectorBytes, ulong incarnation) =>
        new(files.Create(FileNames.State, 0), sectorBytes, incarnation, 0);

    /// <summary>Opens a state file and reads the newer slot of each pair.</summary>
    /// <exception cref="LogFormatException">Both slots of a pair are damaged.</exception>
    public static StateFile Open(IFileSystem files, int sectorBytes, ulong incarnation, List<(int Pair, StateSlot Slot)> slots)
    {
        var file = files.Open(FileNames.State);
        try
        {
            var length = file.Length;
            if (length > 2L * sectorBytes * LogLimits.GroupsMax)
            {
                throw new LogFormatException($"file {FileNames.State} of {files.Name} has {length} bytes, more than groups can need");
            }

            var pairs = (int)((length + (2L * sectorBytes) - 1) / (2L * sectorBytes));
            var state = new StateFile(file, sectorBytes, incarnation, pairs);
            for (var pair = 0; pair < pairs; pair++)
            {
                if (state.TryRead(files, pair, out var slot))
                {
                    slots.Add((pair, slot));
                }
            }

            return state;
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    /// <summary>Takes an unused pair.</summary>
    public int NewPair()
    {
        if (_pairs == LogLimits.GroupsMax)
        {
            throw new InvalidOperationException($"a log holds at most {LogLimits.GroupsMax} groups");
        }

        return _pairs++;
    }

    /// <summary>Writes one slot of a pair. It is durable after <see cref="Sync"/>.</summary>
    public void Write(int pair, int twin, in StateSlot slot)
    {
        slot.Write(_sector, _salt);
        _file.WriteAt(_sector, OffsetOf(pair, twin));
        _written[(pair, twin)] = slot;
    }

    /// <summary>Whether a slot passes its checksum. Any thread can call it.</summary>
    public bool IsIntact(int pair, int twin)
    {
        Span<byte> bytes = stackalloc byte[StateSlot.Bytes];
        return StateSlot.TryRead(bytes[.._file.ReadAt(bytes, OffsetOf(pair, twin))], _salt, out _);
    }

    public void Sync() => _file.Sync();

    /// <summary>
    /// Rewrites and syncs the slots that were read when the log was opened. After a failed sync, a slot may be readable but not on disk,
    /// and a segment may be deleted only if a durable slot says that it is unneeded.
    /// </summary>
    /// <remarks>
    /// A power failure can tear the slot that is being written, so the twin that a pair can do without goes first. That is usually the one
    /// that recovery did not use. But if the newer twin only repeats the state of the older one, the older one is the one that is surely
    /// on disk. Say twin 0 of group 2 has its vote and is synced. The sync of the twins 1, which free segment 1, fails: that of group 1
    /// reaches the disk, and that of group 2 only the cache. Tearing twin 0 of group 2 would then lose the vote.
    /// </remarks>
    public void WriteAgain(List<(int Pair, StateSlot Slot)> slots)
    {
        if (slots.Count > 0)
        {
            // The previous run may have written one slot of a pair without syncing it. Sync before writing the other slot, so that a power
            // failure cannot tear both.
            Sync();
        }

        for (var round = 0; round < 2 && slots.Count > 0; round++)
        {
            foreach (var (pair, slot) in slots)
            {
                Write(pair, (_expendable[pair] + round) & 1, slot);
            }

            Sync();
        }
    }

    public void Dispose() => _file.Dispose();

    private long OffsetOf(int pair, int twin) => ((2L * pair) + twin) * _sectorBytes;

    private bool TryRead(IFileSystem files, int pair, out StateSlot slot)
    {
        var isFirst = TryRead((2 * pair) + 0, out var first, out var isFirstBlank);
        var isSecond = TryRead((2 * pair) + 1, out var second, out var isSecondBlank);
        var believed = isFirst && (!isSecond || first.Sequence >= second.Sequence) ? 0 : 1;
        slot = believed == 0 ? first : second;
        var isRepeated = isFirst && isSecond && first.Sequence != second.Sequence && first.Batch == second.Batch;
        _expendable[pair] = isRepeated ? believed : 1 - believed;
        if (isFirst || isSecond)
        {
            DamagedAtOpen += (isFirst || isFirstBlank) && (isSecond || isSecondBlank) ? 0 : 1;
            return true;
        }

        // If the first write of a pair was interrupted, the second slot is blank. Nothing depended on it.
        if (!isFirstBlank && !isSecondBlank)
        {
            throw new LogFormatException(
                $"file {FileNames.State} of {files.Name} is damaged in both slots of pair {pair}: a vote may be lost, "
                    + "which other members cannot restore; this member must be replaced"
            );
        }

        return false;
    }

    private bool TryRead(int index, out StateSlot slot, out bool isBlank)
    {
        var read = _file.ReadAt(_sector, (long)index * _sectorBytes);
        isBlank = !_sector.AsSpan(0, read).ContainsAnyExcept((byte)0);
        return StateSlot.TryRead(_sector.AsSpan(0, read), _salt, out slot);
    }
}
