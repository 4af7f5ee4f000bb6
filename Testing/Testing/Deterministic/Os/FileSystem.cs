using System.Text;
using Wetware.Core;
using Wetware.Testing.Disks;

namespace Wetware.Testing.Deterministic.Os;

/// <summary>
/// The disk of a simulated host. Content is durable after a sync of its file, and a name after a sync of its folder. Changes of names reach
/// the disk in their order, as with a journal.
/// </summary>
internal sealed class FileSystem
{
    public const string MountPoint = "/simulated";
    public const string TemporaryFolder = $"{MountPoint}/tmp";
    public const string HostNameFile = $"{MountPoint}/hostname";
    public const long DefaultCapacity = 64L << 30;

    private const int SectorBytes = 512;
    private const int Private = 0b111_000_000;

    private readonly FileNode _root = new(1, null) { Permissions = Private };
    private readonly List<(Place? From, Place? To, FileNode Node)> _journal = [];
    private readonly HashSet<string> _deployed = [];
    private long _nodes = 1;

    public FileSystem(string hostName)
    {
        Create(TemporaryFolder, isFolder: true, Private);
        Create(HostNameFile, isFolder: false, Private);
        var name = Find(HostNameFile)!.Content!;
        name.Write(Encoding.UTF8.GetBytes(hostName), 0);
        name.Sync();
        SyncFolder(_root);
    }

    public long Capacity { get; set; } = DefaultCapacity;

    public long UsedBytes => _root.UsedBytes;

    public long FreeBytes => Math.Max(0, Capacity - UsedBytes);

    /// <summary>The probability that a write or a sync fails.</summary>
    public double ErrorChance { get; set; }

    /// <summary>The typical latency of a sync.</summary>
    public TimeSpan Latency { get; set; } = TimeSpan.FromMilliseconds(1);

    /// <summary>Whether files can be opened with <c>O_DIRECT</c>. Some file systems refuse that.</summary>
    public bool HasDirectWrites { get; set; } = true;

    /// <summary>Whether a power failure loses all unsynced sectors and names, and not a random part of them.</summary>
    public bool LosesAllUnsynced { get; set; }

    public static bool Contains(string path) => path == MountPoint || path.StartsWith(MountPoint + "/", StringComparison.Ordinal);

    public FileNode? Find(string path) =>
        path[MountPoint.Length..]
            .Split('/', StringSplitOptions.RemoveEmptyEntries)
            .Aggregate((FileNode?)_root, static (folder, name) => folder?.Names.GetValueOrDefault(name));

    /// <summary>
    /// Copies an application's real content file to this path, and creates its folders. Each path is copied only once, so a file that the
    /// program deletes stays deleted.
    /// </summary>
    public void Deploy(string path, ContentFiles content)
    {
        path = path.TrimEnd('/');
        if (path == MountPoint || _deployed.Contains(path) || content.Find(path[(MountPoint.Length + 1)..]) is not { } real)
        {
            return;
        }

        Deploy(Path.GetDirectoryName(path)!, content);
        _deployed.Add(path);
        if (Create(path, Directory.Exists(real), Private) == Errno.None)
        {
            if (Find(path)!.Content is { } file)
            {
                file.Write(File.ReadAllBytes(real), 0);
                file.Sync();
            }

            SyncFolder(PlaceOf(path)!.Folder);
        }
    }

    public bool HasRoom(FileNode file, long length) =>
        length <= file.UsedBytes || (length < 1 << 30 && length - file.UsedBytes <= FreeBytes);

    public Errno Create(string path, bool isFolder, int permissions)
    {
        if (Find(path) is not null)
        {
            return Errno.Exists;
        }

        if (PlaceOf(path) is not { } place)
        {
            return Errno.NoEntry;
        }

        Change(null, place, new(++_nodes, isFolder ? null : new(SectorBytes) { Name = place.Name }) { Permissions = permissions });
        return Errno.None;
    }

    public Errno Delete(string path, bool isFolder)
    {
        if (Find(path) is not { } node || PlaceOf(path) is not { } place)
        {
            return Errno.NoEntry;
        }

        var error = Replace(node, isFolder);
        if (error == Errno.None)
        {
            Change(place, null, node);
        }

        return error;
    }

    public Errno Rename(string from, string to)
    {
        if (Find(from) is not { } node || PlaceOf(to) is not { } target)
        {
            return Errno.NoEntry;
        }

        var error = Find(to) is { } replaced && replaced != node ? Replace(replaced, isFolder: node.Content is null) : Errno.None;
        if (error == Errno.None)
        {
            Change(PlaceOf(from), target, node);
        }

        return error;
    }

    public void SyncFolder(FileNode folder) =>
        Commit(_journal.FindLastIndex(change => change.From?.Folder == folder || change.To?.Folder == folder) + 1);

    /// <summary>
    /// Simulates a power failure. Each unsynced sector is lost or kept at random, and a random suffix of the unsynced changes of names is
    /// lost.
    /// </summary>
    public void Crash(ref Prng random)
    {
        Commit(LosesAllUnsynced ? 0 : (int)random.Below((ulong)_journal.Count + 1));
        _journal.Clear();
        Recover(_root, ref random);
    }

    private void Recover(FileNode node, ref Prng random)
    {
        node.IsDeleted = false;
        node.Content?.Crash(ref random, LosesAllUnsynced ? new() { SurviveChance = 0 } : DiskFaults.None);
        node.Names = new(node.DurableNames, StringComparer.Ordinal);
        foreach (var child in node.Names.Values)
        {
            Recover(child, ref random);
        }
    }

    private static Errno Replace(FileNode node, bool isFolder)
    {
        if ((node.Content is null) != isFolder)
        {
            return isFolder ? Errno.NotFolder : Errno.IsFolder;
        }

        node.IsDeleted = node.Names.Count == 0;
        return node.IsDeleted ? Errno.None : Errno.NotEmpty;
    }

    private Place? PlaceOf(string path)
    {
        var trimmed = path.TrimEnd('/');
        return trimmed != MountPoint && Find(Path.GetDirectoryName(trimmed)!) is { Content: null } folder
            ? new(folder, Path.GetFileName(trimmed))
            : null;
    }

    private void Change(Place? from, Place? to, FileNode node)
    {
        from?.Folder.Names.Remove(from.Name);
        to?.Folder.Names[to.Name] = node;
        _journal.Add((from, to, node));
    }

    private void Commit(int count)
    {
        foreach (var (from, to, node) in _journal.Take(count))
        {
            from?.Folder.DurableNames.Remove(from.Name);
            to?.Folder.DurableNames[to.Name] = node;
        }

        _journal.RemoveRange(0, count);
    }

    private sealed record Place(FileNode Folder, string Name);
}
