using Wetware.Core;

namespace Wetware.Raft.Log.Files;

/// <summary>
/// The files of the parts, which are immutable pieces of stored data that state machines and snapshots share. A part has either a file with
/// its bytes, or an <see cref="ExtentMap"/> into a segment of the log, so that its payloads are written only once. Code that reads a part
/// sees no difference. Safe for concurrent use.
/// </summary>
/// <remarks>
/// Parts 7 and 8 lie in segment 3. After a snapshot, the log frees that segment: it renames 3.log to 3.retained. Queue consumers finish the
/// messages in part 7, so its map, 7-3.map, is deleted. Part 8 then has 3.retained to itself, so its bytes are copied to 8.part, and
/// 8-3.map and 3.retained are deleted. A crash can leave 3.log, or both files of part 8. Opening the log completes these steps. Snapshots
/// refer to a part only by its number, so they need not change.
/// </remarks>
internal sealed class PartFiles(IFileSystem files)
{
    // Held while a file is created, renamed or deleted. So none of that happens after Close, when another log may own the folder.
    private readonly Lock _names = new();
    private bool _isClosed;

    // The segments to which maps referred when the log was opened, but which had no file. Only Load changes this set.
    private readonly HashSet<ulong> _missing = [];

    public SegmentUses Segments { get; } = new();

    /// <summary>The numbers of the parts that have a data file or a map among the given file names.</summary>
    public static HashSet<ulong> NumbersIn(IReadOnlyList<string> names)
    {
        var numbers = new HashSet<ulong>();
        foreach (var name in names)
        {
            if (FileNames.TryPart(name, out var number) || FileNames.TryMap(name, out number, out _))
            {
                numbers.Add(number);
            }
        }

        return numbers;
    }

    /// <summary>Registers the maps and retained segments that are in the folder when the log is opened.</summary>
    /// <param name="names">All files.</param>
    /// <param name="used">The parts that snapshots may need, by their numbers.</param>
    /// <returns>The files that can be deleted.</returns>
    public List<string> Load(IReadOnlyList<string> names, Dictionary<ulong, PartReference> used)
    {
        var garbage = new List<string>();
        var all = names.ToHashSet(StringComparer.Ordinal);
        foreach (var name in names)
        {
            if (FileNames.TryPart(name, out var number) && !used.ContainsKey(number))
            {
                garbage.Add(name);
            }
            else if (FileNames.TryMap(name, out number, out var segment))
            {
                var isNeeded = used.ContainsKey(number) && !all.Contains(FileNames.Part(number)) && Segments.Find(number).Segment == 0;
                if (!isNeeded || !Segments.TryAdd(used[number], segment))
                {
                    garbage.Add(name);
                }
                else if (!all.Contains(FileNames.Segment(segment)) && !all.Contains(FileNames.Retained(segment)))
                {
                    _missing.Add(segment);
                }
            }
        }

        foreach (var name in names)
        {
            if (FileNames.TryRetained(name, out var segment) && Segments.Contains(segment))
            {
                using var file = files.Open(name);
                Segments.Retain(segment, file.Length);
            }
            else if (segment > 0)
            {
                garbage.Add(name);
            }
        }

        return garbage;
    }

    /// <summary>Writes and syncs a new part. After a failure, <see cref="Delete"/> removes what is left of it.</summary>
    /// <param name="part">The part.</param>
    /// <param name="bytes">Its bytes.</param>
    /// <param name="logged">The ranges of those bytes that are already stored in the log.</param>
    public void Write(PartReference part, ReadOnlySpan<byte> bytes, ReadOnlySpan<LogExtent> logged)
    {
        if (ExtentMap.ChooseSegment(logged, bytes.Length) is > 0 and var segment && Segments.TryAdd(part, segment))
        {
            using var map = Create(FileNames.Map(part.Number, segment));
            ExtentMap.Write(map, bytes, logged, segment);
            map.Sync();
        }
        else
        {
            WriteFile(FileNames.Part(part.Number), bytes);
        }
    }

    /// <summary>Makes a part's own file that of a new part in another folder too. Returns false if that is not possible.</summary>
    public bool TryShare(ulong part, IFileSystem other, ulong number) =>
        Segments.Find(part).Segment == 0 && other.TryLink(Path.Combine(files.Name, FileNames.Part(part)), FileNames.Part(number));

    /// <summary>
    /// Copies a part whose bytes lie in a log segment to a file of its own. The caller must have a reference to the part, so that it is not
    /// deleted meanwhile.
    /// </summary>
    public void Detach(ulong part, ReadOnlySpan<byte> bytes)
    {
        var name = FileNames.Part(part);
        try
        {
            WriteFile(name + FileNames.Temporary, bytes);
        }
        catch (DiskFullException)
        {
            Change(() => files.Delete(name + FileNames.Temporary));
            throw;
        }

        Change(() => files.Rename(name + FileNames.Temporary, name));
        // Make the new name durable before the map is deleted. Otherwise a crash could leave the part with neither its own file nor its
        // map.
        files.SyncFolder();
        Change(() => DeleteMap(part));
    }

    /// <summary>Deletes a part's file or map, and its retained segment if no other part needs that.</summary>
    public void Delete(ulong part) =>
        Change(() =>
        {
            if (!DeleteMap(part))
            {
                files.Delete(FileNames.Part(part));
            }
        });

    /// <summary>
    /// Renames a segment that the log has freed to a retained one, if a part has bytes in it. Returns false if no part has. Then the log
    /// can delete or reuse the file.
    /// </summary>
    public bool TryRetain(ulong segment)
    {
        lock (_names)
        {
            if (!Segments.Contains(segment))
            {
                return false;
            }

            files.Rename(FileNames.Segment(segment), FileNames.Retained(segment));
            using var file = files.Open(FileNames.Retained(segment));
            Segments.Retain(segment, file.Length);
            return true;
        }
    }

    /// <summary>Reads a range of a part. The caller must have a reference to the part.</summary>
    /// <param name="part">Its number.</param>
    /// <param name="position">The start of the range.</param>
    /// <param name="destination">Receives the range.</param>
    /// <param name="fromDisk">Whether to evict the files from the operating system's cache first, so that the read checks the disk.</param>
    /// <exception cref="IOException">A file is missing or cannot be read.</exception>
    public PartRead Read(ulong part, long position, Span<byte> destination, bool fromDisk = false)
    {
        // The bytes can move during the read, at most twice: their segment is renamed to a retained one, and they are copied to a file of
        // their own.
        while (Segments.Find(part) is { Segment: > 0 } place)
        {
            try
            {
                using var map = Open(FileNames.Map(part, place.Segment), fromDisk);
                using var segment = Open(NameOf(place), fromDisk);
                var read = ExtentMap.Read(map, segment, (int)position, destination);
                if (read == PartRead.Complete || !HasMoved(part, place))
                {
                    return read;
                }
            }
            catch (FileNotFoundException)
            {
                if (!HasMoved(part, place))
                {
                    throw;
                }
            }
        }

        using var file = Open(FileNames.Part(part), fromDisk);
        return file.ReadAt(destination, position) == destination.Length ? PartRead.Complete : PartRead.Missing;
    }

    /// <inheritdoc cref="IStoredBytes.TryReadCached"/>
    public bool TryReadCached(ulong part, long position, Span<byte> destination) =>
        Segments.Find(part).Segment == 0 && files.TryReadCached(FileNames.Part(part), position, destination);

    /// <summary>Returns the file names of a part, for an error message.</summary>
    public string Describe(ulong part) =>
        Segments.Find(part) switch
        {
            { Segment: 0 } => FileNames.Part(part),
            // Opening the log fails if one of its own segments is missing. So a segment that is missing here must have been a retained one.
            var place when _missing.Contains(place.Segment) => FileNames.Retained(place.Segment),
            var place => $"{NameOf(place)} or {FileNames.Map(part, place.Segment)}",
        };

    /// <exception cref="IOException">The log is closed.</exception>
    public IFile Create(string name)
    {
        lock (_names)
        {
            return _isClosed ? throw new IOException("the log is closed") : files.Create(name, 0);
        }
    }

    /// <summary>Runs an action that creates, renames or deletes files, unless the log is closed.</summary>
    public void Change(Action change)
    {
        lock (_names)
        {
            if (!_isClosed)
            {
                change();
            }
        }
    }

    /// <summary>From now on, no file is created or deleted.</summary>
    public void Close()
    {
        lock (_names)
        {
            _isClosed = true;
        }
    }

    private static string NameOf((ulong Segment, bool IsRetained) place) =>
        place.IsRetained ? FileNames.Retained(place.Segment) : FileNames.Segment(place.Segment);

    /// <summary>
    /// Whether a part's bytes have moved to another file. It takes the lock that renames hold, so it never sees a half-finished move.
    /// </summary>
    private bool HasMoved(ulong part, (ulong Segment, bool IsRetained) from)
    {
        lock (_names)
        {
            return Segments.Find(part) != from;
        }
    }

    private IFile Open(string name, bool fromDisk)
    {
        if (fromDisk)
        {
            files.Evict(name);
        }

        return files.Open(name);
    }

    private void WriteFile(string name, ReadOnlySpan<byte> bytes)
    {
        using var file = Create(name);
        file.WriteThrottled(bytes, 0);
        file.Sync();
    }

    /// <returns>Whether the part had a map.</returns>
    private bool DeleteMap(ulong part)
    {
        var segment = Segments.Find(part).Segment;
        if (segment == 0)
        {
            return false;
        }

        var unused = Segments.Remove(part);
        files.Delete(FileNames.Map(part, segment));
        if (unused > 0)
        {
            files.Delete(FileNames.Retained(unused));
        }

        return true;
    }
}
