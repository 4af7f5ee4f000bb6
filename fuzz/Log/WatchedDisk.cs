using Wetware.Core;
using Wetware.Raft.Log;
using Wetware.Testing.Disks;
using static Wetware.Fuzz.Log.TrialFailure;

namespace Wetware.Fuzz.Log;

/// <summary>
/// Adds to a simulated disk what a real folder has: listings in random order, deleted files that are still open, and handles that can leak.
/// It checks the order of writes and syncs, so a missing sync shows without a crash at the right moment.
/// </summary>
internal sealed class WatchedDisk(SimulatedDisk disk, ulong seed) : IFileSystem
{
    private const int InputOutputError = 5;

    private readonly HashSet<Handle> _open = [];
    private readonly HashSet<string> _unsyncedNames = [];
    private readonly HashSet<string> _renamed = [];
    private readonly List<(string Name, long Offset)> _unsynced = [];
    private Prng _random = new(seed);
    private bool _hasSyncedFolder;

    public string Name => disk.Name;

    public long FreeBytes { get; set; } = long.MaxValue;

    public int PendingWork { get; private set; }

    public int OpenFiles => _open.Count;

    /// <summary>Whether reads fail, after they have filled their buffers.</summary>
    public bool IsUnreadable { get; set; }

    /// <summary>The lengths to which files are to be shortened.</summary>
    public Dictionary<string, int> Shortened { get; } = [];

    public List<(string Name, long Offset)> Writes { get; } = [];

    public bool IsSynced(string name) => !_unsyncedNames.Contains(name) && !_renamed.Contains(name) && !IsDirty(name);

    public IReadOnlyList<string> List() => [.. disk.List().OrderBy(_ => _random.Next())];

    public bool IsLinked(string name, IFile? file) => disk.List().Contains(name);

    public IFile Open(string name) => Watch(disk.Open(name), name);

    public IFile Create(string name, long bytes)
    {
        Unless(IsSynced(FileNames.Identity));
        _unsyncedNames.Add(name);
        _renamed.Remove(name);
        return Watch(disk.Create(name, bytes), name);
    }

    public void Rename(string from, string to)
    {
        Unless(!IsDirty(from));
        Unless(
            !FileNames.TrySnapshot(to, out _, out _, out _, out _) || !_unsyncedNames.Any(static name => FileNames.TryPart(name, out _))
        );
        disk.Rename(from, to);
        _renamed.Add(to);
        foreach (var handle in _open.Where(handle => handle.Name == from))
        {
            handle.Name = to;
        }
    }

    public void Delete(string name)
    {
        Unless(!FileNames.TrySegment(name, out _) || (_hasSyncedFolder && IsSynced(FileNames.State)));
        disk.Delete(name);
    }

    public void SyncFolder()
    {
        disk.SyncFolder();
        _hasSyncedFolder = true;
        _unsyncedNames.Clear();
        _renamed.Clear();
    }

    public IDisposable Lock(string name) => disk.Lock(name);

    public IBackgroundWork Start(Action work)
    {
        PendingWork++;
        return disk.Start(() =>
        {
            PendingWork--;
            work();
        });
    }

    private bool IsDirty(string name) => _unsynced.Exists(write => write.Name == name);

    private void NoteWrite(string name, long offset, int bytes)
    {
        // These files consist of pairs of copies, one of which must be whole at any moment.
        Unless(name is not (FileNames.State or FileNames.Identity) || !_unsynced.Contains((name, offset ^ bytes)));
        Unless(!_renamed.Contains(name));
        _unsynced.Add((name, offset));
        Writes.Add((name, offset));
    }

    private Handle Watch(IFile file, string name)
    {
        var handle = new Handle(file, this) { Name = name };
        _open.Add(handle);
        return handle;
    }

    private sealed class Handle(IFile file, WatchedDisk owner) : IFile
    {
        public required string Name { get; set; }

        public long Length => File.Length;

        private IFile File => owner._open.Contains(this) ? file : throw new ObjectDisposedException(nameof(Handle));

        public int ReadAt(Span<byte> destination, long offset)
        {
            var read = File.ReadAt(destination, offset);
            return owner.IsUnreadable ? throw new IOException("a sector cannot be read", InputOutputError) : read;
        }

        public void WriteAt(ReadOnlySpan<byte> source, long offset)
        {
            File.WriteAt(source, offset);
            owner.NoteWrite(Name, offset, source.Length);
        }

        public void Sync()
        {
            File.Sync();
            owner._unsynced.RemoveAll(write => write.Name == Name);
        }

        public void Shorten(long length) => UnlessLive(owner.Shortened.TryAdd(Name, (int)length));

        public void Dispose() => owner._open.Remove(this);
    }
}
