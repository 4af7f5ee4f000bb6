using Wetware.Raft.Log;
using Wetware.Testing.Disks;

namespace Wetware.Raft.Tests.Log;

/// <summary>A simulated disk that reports its unused capacity as its free bytes.</summary>
internal sealed class BoundedDisk(SimulatedDisk disk) : IFileSystem
{
    public string Name => disk.Name;

    /// <summary>If set, the free bytes to report in place of the true ones.</summary>
    public long? Reported { get; set; }

    public long FreeBytes => Reported ?? (disk.Capacity - disk.List().Sum(LengthOf));

    public IReadOnlyList<string> List() => disk.List();

    public IFile Open(string name) => disk.Open(name);

    public IFile Create(string name, long bytes) => disk.Create(name, bytes);

    public void Rename(string from, string to) => disk.Rename(from, to);

    public void Delete(string name) => disk.Delete(name);

    public void SyncFolder() => disk.SyncFolder();

    public IDisposable Lock(string name) => disk.Lock(name);

    public IBackgroundWork Start(Action work) => disk.Start(work);

    private long LengthOf(string name)
    {
        using var file = disk.Open(name);
        return file.Length;
    }
}
