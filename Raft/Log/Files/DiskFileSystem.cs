using Microsoft.Win32.SafeHandles;
using Wetware.Core.Files;

namespace Wetware.Raft.Log.Files;

/// <summary>A folder on a real disk. On Unix, only the current user can read the files that it creates (mode 0600).</summary>
public sealed class DiskFileSystem : IFileSystem
{
    /// <summary>The free space below which deleted files are freed at once instead of in the background.</summary>
    private const long AmpleBytes = 1L << 30;

    /// <summary>COR_E_IO, the HResult of an <see cref="IOException"/> that has no error code of the operating system.</summary>
    private const int NoErrorCode = unchecked((int)0x80131620);

    private readonly string _folder;
    private readonly DiskThrottle _throttle;

    /// <summary>Opens a folder. Creates it if necessary.</summary>
    public DiskFileSystem(string folder)
    {
        ArgumentException.ThrowIfNullOrEmpty(folder);
        _folder = Path.GetFullPath(folder);
        _throttle = new(TimeProvider.System, () => FreeBytes >= AmpleBytes);
        DiskSync.CreateFolder(_folder);
    }

    /// <inheritdoc/>
    public string Name => _folder;

    /// <inheritdoc/>
    public long FreeBytes
    {
        get
        {
            try
            {
                return new DriveInfo(_folder).AvailableFreeSpace;
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
            {
                return long.MaxValue;
            }
        }
    }

    long IFileSystem.FreeFiles => NativeDisk.CountFreeFiles(_folder) ?? long.MaxValue;

    /// <summary>Opens a file in any folder for reading.</summary>
    public static IFile OpenToRead(string path) =>
        new DiskFile(File.OpenHandle(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete), path);

    /// <inheritdoc/>
    public IReadOnlyList<string> List() =>
        Access("", static folder => Directory.GetFiles(folder).Select(path => Path.GetFileName(path)).ToArray());

    /// <inheritdoc/>
    public IFile Open(string name) =>
        Access(name, path => new DiskFile(
            File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete),
            path,
            _throttle
        ));

    /// <inheritdoc/>
    public bool TryReadCached(string name, long position, Span<byte> destination) =>
        CachedReads.TryRead(PathOf(name), position, destination);

    /// <inheritdoc/>
    public void Evict(string name) => FileCache.Evict(PathOf(name));

    /// <inheritdoc/>
    public bool IsLinked(string name, IFile? file) => file is DiskFile own ? own.IsLinked(_folder, name) : File.Exists(PathOf(name));

    /// <inheritdoc/>
    public IFile Create(string name, long bytes)
    {
        try
        {
            var file = File.OpenHandle(
                PathOf(name),
                FileMode.Create,
                FileAccess.ReadWrite,
                FileShare.ReadWrite | FileShare.Delete,
                preallocationSize: bytes
            );
            return new DiskFile(Own(file), PathOf(name), _throttle);
        }
        // A preallocation that does not fit is the only failure here to which .NET gives no error code. Checking the free space alone could
        // miss a full disk, because another thread may have deleted a file since the failure.
        catch (IOException failure) when (DiskSync.IsFull(failure) || failure.HResult == NoErrorCode || FreeBytes < bytes)
        {
            throw new DiskFullException($"no room for {name} ({bytes} bytes) in {_folder}", failure);
        }
        catch (UnauthorizedAccessException failure)
        {
            throw DiskFile.Denied(PathOf(name), failure);
        }
    }

    long IFileSystem.BirthOf(string name) => FileLink.BirthOf(PathOf(name));

    bool IFileSystem.TryLink(string path, string name) => NativeDisk.TryLink(path, PathOf(name));

    /// <inheritdoc/>
    public void Rename(string from, string to) => Change(from, path => DiskSync.Replace(path, PathOf(to)));

    /// <inheritdoc/>
    public void Delete(string name) => Change(name, path =>
        {
            using var held = HoldIfLarge(path);
            BusyFile.Change(() => File.Delete(path));
        });

    /// <inheritdoc/>
    public void SyncFolder() => DiskSync.SyncFolder(_folder);

    /// <inheritdoc/>
    public IDisposable Lock(string name)
    {
        try
        {
            // The system releases the lock when the process ends.
            var path = PathOf(name);
            return Own(FileLock.Take(File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None), path));
        }
        catch (IOException failure)
        {
            throw new DataFolderLockedException(
                $"{_folder} is in use by another process; stop that process, or use another folder",
                failure
            );
        }
    }

    /// <inheritdoc/>
    public IBackgroundWork Start(Action work) => new DiskWork(work);

    /// <summary>
    /// Opens a large file that is about to be deleted, so that <see cref="DiskFile.Dispose"/> frees it in the background.
    /// </summary>
    private IFile? HoldIfLarge(string path)
    {
        try
        {
            return
                OperatingSystem.IsLinux() && new FileInfo(path) is { Exists: true, Length: >= DeletedFile.LargeBytes } && _throttle.HasRoom
                ? Open(Path.GetFileName(path))
                : null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static SafeFileHandle Own(SafeFileHandle file)
    {
        try
        {
            if (!OperatingSystem.IsWindows())
            {
                File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserWrite);
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // Some mounts fix the modes of all files, and refuse a change. A node warns of such a folder when it starts.
        }

        return file;
    }

    private T Access<T>(string name, Func<string, T> use)
    {
        try
        {
            return use(PathOf(name));
        }
        catch (UnauthorizedAccessException failure)
        {
            throw DiskFile.Denied(PathOf(name), failure);
        }
    }

    private void Change(string name, Action<string> change) => Access(name, path =>
        {
            change(path);
            return true;
        });

    private string PathOf(string name) => Path.Combine(_folder, name);
}
