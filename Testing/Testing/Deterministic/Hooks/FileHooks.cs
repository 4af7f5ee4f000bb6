using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using Wetware.Testing.Deterministic.Os;
using Wetware.Testing.Deterministic.Patching;
using static Wetware.Testing.Deterministic.Hooks.SystemCall;

namespace Wetware.Testing.Deterministic.Hooks;

/// <summary>Hooks that redirect the native functions on file descriptors to the simulated disk.</summary>
internal static unsafe class FileHooks
{
    // LOCK_EX, LOCK_UN, FALLOC_FL_PUNCH_HOLE, F_SETLEASE, DT_DIR and DT_REG.
    private const int LockExclusive = 2;
    private const int Unlock = 8;
    private const int PunchesHole = 2;
    private const int SetLease = 1024;
    private const long FolderEntry = 4;
    private const long FileEntry = 8;

    [Hook("Close", "CloseDir", "libc.close")]
    public static long Close(long descriptor) => Kernel.Current.Descriptors.TryClose(descriptor) ? 0 : Hook.Real;

    [Hook("FStat")]
    public static long Status(int descriptor, long* status) => With(descriptor, file => FileStatus.Write(status, file.Node));

    [Hook("FChMod")]
    public static long SetPermissions(int descriptor, int permissions) => With(descriptor, file => file.Node.Permissions = permissions);

    [Hook("FUTimens")]
    public static long SetTimes(int descriptor, long* times) =>
        With(descriptor, file => file.Node.Modified = TimeSpan.FromSeconds(times[2]));

    [Hook("PosixFAdvise", "LockFileRegion", "libc.posix_fadvise", "libc.sync_file_range")]
    public static long Ignore(int descriptor) => With(descriptor, static _ => { });

    [Hook("libc.fallocate")]
    public static long PunchHole(int descriptor, int mode, long offset, long length) =>
        With(descriptor, file => file.PunchHole(offset, (mode & PunchesHole) == 0 ? 0 : length));

    /// <summary>Simulates F_SETLEASE, with which Wetware finds out whether a file is open elsewhere.</summary>
    [Hook("libc.fcntl")]
    public static long Control(int descriptor, int command) =>
        Find(descriptor) is OpenFile file
            ? Result(command == SetLease && Kernel.Current.Descriptors.CountOpen(file.Node) > 1 ? Errno.Again : Errno.None)
            : Hook.Real;

    [Hook("FileSystemSupportsLocking")]
    public static long SupportsLocking(int descriptor) => Find(descriptor) is OpenFile ? 1 : Hook.Real;

    [Hook("FLock", "libc.flock")]
    public static long Lock(int descriptor, int operation) =>
        (operation & Unlock) == 0 && Find(descriptor) is OpenFile file
            ? Result(file.Lock((operation & LockExclusive) != 0))
            : With(descriptor, static held => held.Unlock());

    [Hook("FSync")]
    public static long Sync(int descriptor) => Find(descriptor) is OpenFile file ? Result(file.Sync()) : Hook.Real;

    /// <summary>
    /// Simulates <c>fsync</c> and <c>fdatasync</c>. Wetware calls them through function pointers, so the calling method is hooked instead
    /// of an import.
    /// </summary>
    [Hook("DiskSync::Call(IntPtr,SafeFileHandle)")]
    public static long SyncByPointer(nint _, SafeHandle handle)
    {
        if (handle.IsClosed || Find(handle.DangerousGetHandle()) is not OpenFile file)
        {
            return Hook.Real;
        }

        var isHeld = false;
        handle.DangerousAddRef(ref isHeld);
        var error = file.Sync();
        handle.DangerousRelease();
        if (handle.IsClosed)
        {
            // DangerousRelease closed the handle while hooks were off, so close the simulated descriptor here.
            Close(handle.DangerousGetHandle());
        }

        Marshal.SetLastPInvokeError((int)error);
        return Result(error);
    }

    [Hook("FTruncate")]
    public static long Truncate(int descriptor, long length) =>
        Find(descriptor) is OpenFile file ? Result(file.Truncate(length)) : Hook.Real;

    [Hook("FAllocate")]
    public static long Reserve(int descriptor, long offset, long length) =>
        Find(descriptor) is OpenFile file ? Result(file.Reserve(offset + length)) : Hook.Real;

    [Hook("LSeek")]
    public static long Seek(int descriptor, long offset, SeekOrigin origin)
    {
        if (Find(descriptor) is not OpenFile file)
        {
            return Hook.Real;
        }

        return file.Position = origin switch
        {
            SeekOrigin.Begin => offset,
            SeekOrigin.Current => file.Position + offset,
            _ => file.Node.Content!.Length + offset,
        };
    }

    [Hook("PRead")]
    public static long Read(int descriptor, byte* room, int length, long offset) =>
        Find(descriptor) is OpenFile file ? file.Node.Content!.Read(new(room, length), offset) : Hook.Real;

    [Hook("PReadV")]
    public static long ReadMany(int descriptor, IoVector* vectors, int count, long offset)
    {
        if (Find(descriptor) is not OpenFile file)
        {
            return Hook.Real;
        }

        var total = 0L;
        for (var i = 0; i < count; i++)
        {
            total += file.Node.Content!.Read(vectors[i].Span, offset + total);
        }

        return total;
    }

    [Hook("PWrite")]
    public static long Write(int descriptor, byte* bytes, int length, long offset) => Write(descriptor, new(bytes, length), offset);

    [Hook("PWriteV")]
    public static long WriteMany(int descriptor, IoVector* vectors, int count, long offset) =>
        Write(descriptor, Gather(vectors, count), offset);

    [Hook("CopyFile")]
    public static long Copy(int from, int to, long length)
    {
        var bytes = new byte[length];
        using var real = new SafeFileHandle(from, ownsHandle: false);
        var count = Find(from) is OpenFile file ? file.Node.Content!.Read(bytes, 0) : RandomAccess.Read(real, bytes, 0);
        return Math.Min(0, Write(to, bytes.AsSpan(0, count), 0));
    }

    /// <summary>
    /// Returns the next entry of a folder, in the runtime's layout: a pointer to the name, then the name's length and the entry's type.
    /// </summary>
    [Hook("ReadDir")]
    public static long ReadFolder(long descriptor, long* entry)
    {
        if (Find(descriptor) is not OpenFile folder)
        {
            return Hook.Real;
        }

        if (!folder.Entries.TryDequeue(out var next))
        {
            return -1;
        }

        entry[0] = Marshal.UnsafeAddrOfPinnedArrayElement(folder.EntryName, 0);
        entry[1] = ((next.IsFolder ? FolderEntry : FileEntry) << 32) | uint.MaxValue;
        WriteText(next.Name, (byte*)entry[0], folder.EntryName.Length);
        return 0;
    }

    private static long Write(int descriptor, ReadOnlySpan<byte> bytes, long offset) =>
        Find(descriptor) is OpenFile file ? Result(file.Write(bytes, offset), bytes.Length) : Hook.Real;

    private static long With(int descriptor, Action<OpenFile> use)
    {
        if (Find(descriptor) is not OpenFile file)
        {
            return Hook.Real;
        }

        use(file);
        return 0;
    }
}
