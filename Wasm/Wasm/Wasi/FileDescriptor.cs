using Microsoft.Win32.SafeHandles;
using Wetware.Core.Files;
using Wetware.Wasm.Platform;

namespace Wetware.Wasm.Wasi;

/// <summary>An open file of a preopened folder.</summary>
/// <param name="handle">The open file, which this descriptor closes.</param>
/// <param name="openedAs">
/// The path at which the file was opened. The guest may have replaced the file at this path, so reads, writes and other changes use only
/// the handle.
/// </param>
internal sealed class FileDescriptor(SafeFileHandle handle, string openedAs) : Descriptor
{
    private const int AppendFlag = 1;
    private const int SyncFlags = 2 | 16;

    public override FileType Type => FileType.RegularFile;

    public override FileStatus Status => HostFiles.Status(handle, openedAs);

    public FolderQuota? Quota { get; init; }

    /// <summary>
    /// Whether the file might have been deleted since it was opened. Only on Linux can a deleted file be told from a renamed one.
    /// </summary>
    public bool MayBeDeleted => LinuxFiles.IsAvailable ? Status.Links == 0 : HostFiles.Status(openedAs)?.Size != Length;

    public long Position { get; set; }

    public long Length
    {
        get => RandomAccess.GetLength(handle);
        set
        {
            Quota?.Charge(Math.Max(0, value) - Length);
            Quota?.Free();
            RandomAccess.SetLength(handle, value);
        }
    }

    public override Errno Read(Span<byte> destination, CancellationToken stopping, out int count)
    {
        count = RandomAccess.Read(handle, destination, Position);
        Position += count;
        return Errno.Success;
    }

    public override Errno Write(ReadOnlySpan<byte> source, CancellationToken stopping, out int count)
    {
        if ((Flags & AppendFlag) != 0)
        {
            Position = Length;
        }

        Quota?.Charge(source.IsEmpty ? 0 : long.CreateSaturating((Int128)Position + source.Length - Length));
        RandomAccess.Write(handle, source, Position);
        count = source.Length;
        Position += count;
        if ((Flags & SyncFlags) != 0)
        {
            Flush();
        }

        return Errno.Success;
    }

    public override void SetTimes(long? accessed, long? modified) => HostFiles.SetTimes(handle, accessed, modified);

    public override void Flush() => DiskSync.Sync(handle, openedAs);

    public override void Close()
    {
        Quota?.OpenFiles.Remove(this);
        Quota?.Free();
        handle.Dispose();
    }
}
