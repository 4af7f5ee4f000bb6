using Wetware.Core;
using Wetware.Raft.Log;
using Wetware.Testing.Disks;

namespace Wetware.Fuzz.Log;

/// <summary>Adds to a simulated disk what a real folder has: any order of names, deleted files that are still open, and handles that can leak.</summary>
internal sealed class WatchedDisk(SimulatedDisk disk, ulong seed) : IFileSystem
{
    private readonly HashSet<Handle> _open = [];
    private Prng _random = new(seed);

    public string Name => disk.Name;

    public long FreeBytes { get; set; } = long.MaxValue;

    public int OpenFiles => _open.Count;

    public IReadOnlyList<string> List() => [.. disk.List().OrderBy(_ => _random.Next())];

    public bool IsLinked(string name, IFile? file) => disk.List().Contains(name);

    public IFile Open(string name) => Watch(disk.Open(name));

    public IFile Create(string name, long bytes) => Watch(disk.Create(name, bytes));

    public void Rename(string from, string to) => disk.Rename(from, to);

    public void Delete(string name) => disk.Delete(name);

    public void SyncFolder() => disk.SyncFolder();

    public IDisposable Lock(string name) => disk.Lock(name);

    public IBackgroundWork Start(Action work) => disk.Start(work);

    private Handle Watch(IFile file)
    {
        var handle = new Handle(file, _open);
        _open.Add(handle);
        return handle;
    }

    private sealed class Handle(IFile file, HashSet<Handle> open) : IFile
    {
        public long Length => File.Length;

        private IFile File => open.Contains(this) ? file : throw new ObjectDisposedException(nameof(Handle));

        public int ReadAt(Span<byte> destination, long offset) => File.ReadAt(destination, offset);

        public void WriteAt(ReadOnlySpan<byte> source, long offset) => File.WriteAt(source, offset);

        public void Sync() => File.Sync();

        public void Dispose() => open.Remove(this);
    }
}
