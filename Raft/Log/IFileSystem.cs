namespace Wetware.Raft.Log;

/// <summary>
/// The only interface between the log and the disk: a single folder without subfolders. Names are plain file names. Creations, renames and
/// deletions are durable only after <see cref="SyncFolder"/>. Failures are <see cref="IOException"/> or <see cref="DiskFullException"/>.
/// </summary>
public interface IFileSystem
{
    /// <summary>The name of the folder, for error messages.</summary>
    string Name { get; }

    /// <summary>The free bytes of the disk; <c>long.MaxValue</c> if they are not known.</summary>
    long FreeBytes => long.MaxValue;

    /// <summary>The free inodes of the disk; <c>long.MaxValue</c> if they are not known, or not limited.</summary>
    internal long FreeFiles => long.MaxValue;

    /// <summary>The names of all files, in any order.</summary>
    IReadOnlyList<string> List();

    /// <summary>Opens an existing file for reading and writing.</summary>
    IFile Open(string name);

    /// <summary>Reads a range of a file only if it is in the system's cache. Returns whether the destination was filled.</summary>
    bool TryReadCached(string name, long position, Span<byte> destination) => false;

    /// <summary>Asks that the next read of a file uses the disk, and not a cache. By default it has no effect.</summary>
    void Evict(string name) { }

    /// <summary>Whether a file name still refers to an open file. Called after each write of the log, so it must be cheap.</summary>
    /// <param name="name">The name.</param>
    /// <param name="file">A file that this file system has opened; null only checks that the name exists.</param>
    bool IsLinked(string name, IFile? file) => true;

    /// <summary>Creates an empty file and reserves <paramref name="bytes"/> bytes. Replaces an existing file of that name.</summary>
    IFile Create(string name, long bytes);

    /// <summary>Gives a file of another folder a second name in this one, without a copy. Returns false if that is not possible.</summary>
    internal bool TryLink(string path, string name) => false;

    /// <summary>
    /// When the file system created a file, in any unit; zero if it does not tell. No program can set it, so a copy has another value. A
    /// rename, a write, and a change of the owner or the mode keep it.
    /// </summary>
    internal long BirthOf(string name) => 0;

    /// <summary>Renames a file atomically. Replaces an existing file of the new name.</summary>
    void Rename(string from, string to);

    /// <summary>Deletes a file. Open handles remain valid.</summary>
    void Delete(string name);

    /// <summary>Returns when all creations, renames and deletions are on disk.</summary>
    void SyncFolder();

    /// <summary>Takes the exclusive lock named <paramref name="name"/> until the result is disposed.</summary>
    /// <exception cref="DataFolderLockedException">Another process or log holds the lock.</exception>
    IDisposable Lock(string name);

    /// <summary>
    /// Runs disk work in the background, such as preparing or reading a log segment, or deleting unused files. A simulated file system can
    /// choose when the work runs.
    /// </summary>
    IBackgroundWork Start(Action work);
}
