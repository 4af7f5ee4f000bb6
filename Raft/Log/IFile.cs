namespace Wetware.Raft.Log;

/// <summary>
/// An open file. Reads can run at the same time as writes and syncs. Failures are <see cref="IOException"/> or <see
/// cref="DiskFullException"/>.
/// </summary>
public interface IFile : IDisposable
{
    /// <summary>The length of the file in bytes.</summary>
    long Length { get; }

    /// <summary>Reads from <paramref name="offset"/> on until <paramref name="destination"/> is full.</summary>
    /// <returns>The number of bytes read. Less than requested only at the end of the file.</returns>
    int ReadAt(Span<byte> destination, long offset);

    /// <summary>Writes all of <paramref name="source"/> at <paramref name="offset"/>. Durable only after <see cref="Sync"/>.</summary>
    void WriteAt(ReadOnlySpan<byte> source, long offset);

    /// <summary>
    /// Returns when everything written to the file is on disk. After a failure, the state of all unsynced writes is unknown.
    /// </summary>
    void Sync();

    /// <summary>
    /// Writes all of <paramref name="source"/> at <paramref name="offset"/>, and returns when it is on disk. Earlier unsynced writes do not
    /// necessarily become durable with it. After a failure, the state of this write is unknown.
    /// </summary>
    void WriteDurably(ReadOnlySpan<byte> source, long offset)
    {
        WriteAt(source, offset);
        Sync();
    }

    /// <summary>
    /// Removes the bytes from <paramref name="length"/> on, which are unused. The truncation need not be durable. The default
    /// implementation does nothing.
    /// </summary>
    void Shorten(long length) { }

    /// <summary>
    /// Frees the disk blocks from <paramref name="offset"/> on, if the file system can. They must contain only zeros, so the content stays
    /// the same.
    /// </summary>
    void Deallocate(long offset) { }

    /// <summary>Like <see cref="WriteAt"/>, for a long sequential write. It can pause, so that it delays no sync of the log.</summary>
    internal void WriteThrottled(ReadOnlySpan<byte> source, long offset) => WriteAt(source, offset);

    /// <summary>
    /// Like <see cref="WriteAt"/>, but bypasses the kernel's cache if it can. It is for the zeros that fill a new segment file of the log.
    /// </summary>
    internal void WriteUncached(ReadOnlySpan<byte> source, long offset, bool isThrottled) => WriteAt(source, offset);
}
