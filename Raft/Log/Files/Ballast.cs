namespace Wetware.Raft.Log.Files;

/// <summary>
/// A folder in which placeholder files keep free space from other programs. To the folder's own users, that space is free: a write that
/// finds the disk full deletes a placeholder, and tries again. Opening the log deletes them all. Safe for concurrent use.
/// </summary>
internal sealed class Ballast(IFileSystem files, int pieceBytes) : IFileSystem
{
    public const string Prefix = "ballast-";

    /// <summary>The most placeholders that one call creates or deletes, because the Raft loop waits for it.</summary>
    private const int ChangesMax = 16;

    private readonly Lock _gate = new();
    private readonly SpareFiles _spares = new(files);
    private int _pieces;

    /// <summary>Whether the last placeholder is kept for a segment, without which the log could neither go on nor be opened.</summary>
    public bool KeepsLast { get; set; }

    /// <inheritdoc cref="SpareFiles.IsShort"/>
    public bool LacksFiles => _spares.IsShort;

    public string Name => files.Name;

    public long FreeBytes
    {
        get
        {
            lock (_gate)
            {
                return Math.Min(files.FreeBytes, long.MaxValue - Bytes) + Bytes;
            }
        }
    }

    private long Bytes => (long)_pieces * pieceBytes;

    /// <summary>Creates or deletes some placeholders, to come within one of a total size, and to keep a number of inodes.</summary>
    public void Approach(long bytes, int inodes = 0)
    {
        lock (_gate)
        {
            _spares.Approach(inodes, ChangesMax);
            var changes = 0;
            while (changes < ChangesMax && (Bytes >= bytes + pieceBytes ? TryRelease(kept: 0) : Bytes + pieceBytes <= bytes && TryAdd()))
            {
                changes++;
            }
        }
    }

    /// <summary>Deletes placeholders until some bytes are really free, if that is possible.</summary>
    public void MakeRoom(long bytes)
    {
        lock (_gate)
        {
            while (_pieces > 0 && files.FreeBytes is var free && free < bytes && free + Bytes >= bytes)
            {
                _ = TryRelease(kept: 0);
            }
        }
    }

    /// <summary>Deletes a placeholder, if more than <c>kept</c> are left.</summary>
    public bool TryRelease(int kept)
    {
        lock (_gate)
        {
            if (_pieces <= kept)
            {
                return false;
            }

            files.Delete(NameOf(--_pieces));
            return true;
        }
    }

    public IFile Create(string name, long bytes)
    {
        while (true)
        {
            try
            {
                return new GrowingFile(this, files.Create(name, bytes));
            }
            catch (DiskFullException) when (TryYieldInode() || TryYield())
            {
                continue;
            }
        }
    }

    public IFile Open(string name) =>
        FileNames.IsReceived(name) || (FileNames.TrySnapshot(name, out _, out _, out _, out var isPartial) && isPartial)
            ? new GrowingFile(this, files.Open(name))
            : files.Open(name);

    public IReadOnlyList<string> List() => files.List();

    public bool TryReadCached(string name, long position, Span<byte> destination) => files.TryReadCached(name, position, destination);

    public void Evict(string name) => files.Evict(name);

    public bool IsLinked(string name, IFile? file) => files.IsLinked(name, file);

    bool IFileSystem.TryLink(string path, string name) => files.TryLink(path, name);

    public void Rename(string from, string to) => files.Rename(from, to);

    public void Delete(string name) => files.Delete(name);

    public void SyncFolder() => files.SyncFolder();

    IDisposable IFileSystem.Lock(string name) => files.Lock(name);

    public IBackgroundWork Start(Action work) => files.Start(work);

    private static string NameOf(int piece) => $"{Prefix}state-{piece}{FileNames.Temporary}";

    private bool TryYieldInode()
    {
        lock (_gate)
        {
            return files.FreeFiles == 0 && _spares.TryRelease();
        }
    }

    private bool TryYield() => TryRelease(kept: KeepsLast ? 1 : 0);

    private bool TryAdd()
    {
        // The room of one placeholder stays free, or this would take back what a writer has just released.
        var free = files.FreeBytes;
        if (free < 2L * pieceBytes || _spares.IsShort)
        {
            return false;
        }

        bool isHeld;
        try
        {
            using var file = files.Create(NameOf(_pieces), pieceBytes);
            file.WriteAt([0], pieceBytes - 1);

            // A file system that cannot preallocate makes a sparse file, whose size would be counted as free twice.
            isHeld = free - files.FreeBytes >= pieceBytes / 2;
        }
        catch (DiskFullException)
        {
            isHeld = false;
        }

        if (isHeld)
        {
            _pieces++;
        }
        else
        {
            files.Delete(NameOf(_pieces));
        }

        return isHeld;
    }

    private sealed class GrowingFile(Ballast ballast, IFile file) : IFile
    {
        public long Length => file.Length;

        public int ReadAt(Span<byte> destination, long offset) => file.ReadAt(destination, offset);

        public void WriteAt(ReadOnlySpan<byte> source, long offset)
        {
            while (true)
            {
                try
                {
                    file.WriteAt(source, offset);
                    return;
                }
                catch (DiskFullException) when (ballast.TryYield())
                {
                    continue;
                }
            }
        }

        void IFile.WriteThrottled(ReadOnlySpan<byte> source, long offset)
        {
            try
            {
                file.WriteThrottled(source, offset);
            }
            catch (DiskFullException)
            {
                WriteAt(source, offset);
            }
        }

        public void Sync() => file.Sync();

        public void Dispose() => file.Dispose();
    }
}
