using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Wetware.Raft.Log.Files;

/// <summary>
/// Disk operations that .NET does not offer, such as writes that bypass the kernel's cache, and the detection of a bad sector.
/// </summary>
internal static partial class NativeDisk
{
    // EINVAL on Linux; O_RDWR, O_DSYNC and O_CLOEXEC on Linux, and O_DIRECT for its two architectures.
    private const int Invalid = 22;
    private const int DirectAlignment = 512;
    private const int ReadWrite = 2;
    private const int DataSync = 0x1000;
    private const int CloseOnExec = 0x80000;
    private const int DirectX64 = 0x4000;
    private const int DirectArm64 = 0x10000;

    /// <summary>Whether the disk cannot read a sector: EIO, or ERROR_CRC of Windows.</summary>
    public static bool IsUnreadable(IOException failure) => failure.HResult is 5 or unchecked((int)0x80070017);

    /// <summary>
    /// Opens a file a second time, so that writes bypass the kernel's cache and copy nothing. If <paramref name="syncs"/> is true, a write
    /// is on disk when it returns, so no separate sync call is needed. Returns null if the system or the file system does not support it.
    /// </summary>
    public static SafeFileHandle? TryOpenDirect(SafeFileHandle file, bool syncs)
    {
        var direct = RuntimeInformation.ProcessArchitecture switch
        {
            Architecture.X64 => DirectX64,
            Architecture.Arm64 => DirectArm64,
            _ => 0,
        };
        if (!OperatingSystem.IsLinux() || direct == 0)
        {
            return null;
        }

        // Opens it by its descriptor, because its name may have changed.
        var descriptor = Open($"/proc/self/fd/{file.DangerousGetHandle()}", ReadWrite | (syncs ? DataSync : 0) | CloseOnExec | direct);
        return descriptor < 0 ? null : new SafeFileHandle(descriptor, ownsHandle: true);
    }

    /// <summary>Whether a write has the alignment in memory and in the file that most disks require to bypass the cache.</summary>
    public static bool IsAligned(nint address, int length, long offset) => ((address | length | offset) & (DirectAlignment - 1)) == 0;

    /// <summary>Whether a write that bypasses the cache failed because of its alignment.</summary>
    public static bool IsRefused(IOException failure) => failure.HResult == Invalid;

    /// <summary>Frees the blocks of a range, where the system and the file system support it.</summary>
    public static void PunchHole(SafeFileHandle file, long offset, long length)
    {
        // FALLOC_FL_KEEP_SIZE and FALLOC_FL_PUNCH_HOLE
        const int Mode = 3;
        if (OperatingSystem.IsLinux() && Environment.Is64BitProcess && length > 0)
        {
            _ = Allocate((int)file.DangerousGetHandle(), Mode, offset, length);
        }
    }

    /// <summary>Lets the system begin to write a range to the disk. It does not wait, so the next sync still reports any error.</summary>
    public static void StartWriteback(SafeFileHandle file, long offset, long length)
    {
        // SYNC_FILE_RANGE_WRITE
        const int Flags = 2;
        if (OperatingSystem.IsLinux() && Environment.Is64BitProcess)
        {
            _ = SyncRange((int)file.DangerousGetHandle(), offset, length, Flags);
        }
    }

    /// <summary>
    /// Whether any process has another handle to a file; null if that is unknown. It asks for a write lease, which Linux refuses if there
    /// is another handle.
    /// </summary>
    public static bool? IsOpenElsewhere(SafeFileHandle file)
    {
        // F_SETSIG, SIGURG, F_SETLEASE, F_WRLCK, F_UNLCK and EAGAIN.
        const int SetSignal = 10;
        const int IgnoredSignal = 23;
        const int SetLease = 1024;
        const int Exclusive = 1;
        const int Unlock = 2;
        const int TryAgain = 11;

        // If the file is opened during the lease, Linux signals this process. The default signal would end the process, so choose one that
        // is ignored.
        var descriptor = (int)file.DangerousGetHandle();
        if (!OperatingSystem.IsLinux() || Control(descriptor, SetSignal, IgnoredSignal) != 0)
        {
            return null;
        }

        if (Control(descriptor, SetLease, Exclusive) != 0)
        {
            return Marshal.GetLastPInvokeError() == TryAgain ? true : null;
        }

        _ = Control(descriptor, SetLease, Unlock);
        return false;
    }

    /// <summary>The inodes that this process can still use on a folder's disk; null if the system does not count them.</summary>
    public static long? CountFreeFiles(string folder)
    {
        // The words of struct statvfs on 64-bit Linux, and the places of f_files and f_favail.
        const int Words = 16;
        const int Total = 5;
        const int Available = 7;
        Span<long> status = stackalloc long[Words];
        var isKnown = OperatingSystem.IsLinux() && Environment.Is64BitProcess && StatVfs(folder, status) == 0;
        return isKnown && status[Total] > 0 && status[Available] >= 0 ? status[Available] : null;
    }

    /// <summary>Creates a hard link. Returns false if the file system has none, or the two paths are on different disks.</summary>
    public static bool TryLink(string existing, string name) =>
        OperatingSystem.IsWindows() ? CreateHardLink(name, existing, 0) != 0 : Link(existing, name) == 0;

    [LibraryImport("libc", EntryPoint = "statvfs", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int StatVfs(string path, Span<long> status);

    [LibraryImport("libc", EntryPoint = "link", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Link(string existing, string name);

    [LibraryImport("kernel32", EntryPoint = "CreateHardLinkW", StringMarshalling = StringMarshalling.Utf16)]
    private static partial int CreateHardLink(string name, string existing, nint attributes);

    [LibraryImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    private static partial int Control(int descriptor, int command, nint argument);

    [LibraryImport("libc", EntryPoint = "sync_file_range")]
    private static partial int SyncRange(int descriptor, long offset, long length, int flags);

    [LibraryImport("libc", EntryPoint = "fallocate")]
    private static partial int Allocate(int descriptor, int mode, long offset, long length);

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);
}
