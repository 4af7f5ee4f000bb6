using Wetware.Core;

namespace Wetware.Queue;

/// <summary>
/// Writes and reads the files that hold the payloads of a <c>QueueMachine</c>. A file is written once, and snapshots can refer to it. All
/// methods are called on the thread that uses the <c>QueueMachine</c>.
/// </summary>
internal interface IPayloadFiles : IDisposable
{
    /// <summary>Starts to write a file. It can block for a moment if files are started faster than the disk writes them.</summary>
    /// <param name="write">A new number for this write.</param>
    /// <param name="bytes">The content. It must not change until the write has ended, and is not used after that.</param>
    void Write(long write, ReadOnlyMemory<byte> bytes);

    /// <summary>
    /// Starts to write a file, of which some ranges are in the write-ahead log already. The file can refer to those instead of copying
    /// them.
    /// </summary>
    /// <param name="write">A new number for this write.</param>
    /// <param name="bytes">The content.</param>
    /// <param name="logged">The ranges that are in the log, in order. The list must not change until the write has ended.</param>
    internal void Write(long write, ReadOnlyMemory<byte> bytes, List<LogExtent> logged) => Write(write, bytes);

    /// <summary>Returns a write that has completed or failed.</summary>
    /// <param name="write">Its number.</param>
    /// <param name="file">Its file, which the caller disposes of; null if it failed.</param>
    /// <returns>False if every write that has ended was already returned.</returns>
    bool TryEnd(out long write, out IStoredBytes? file);

    /// <summary>Reads from a file or snapshot, and gives up if the disk does not answer.</summary>
    /// <exception cref="IOException">
    /// The file cannot be read. The abandoned read can still write to the destination later, so the destination must not be used again.
    /// </exception>
    void Read(IStoredBytes file, long position, Memory<byte> destination);

    /// <summary>Announces that a file will be read soon, so that the read is fast.</summary>
    void Expect(IStoredBytes file);
}
