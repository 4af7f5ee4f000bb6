using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Wetware.Raft.Log.Files;

/// <summary>Functions that the base library lacks: syncing data without metadata, syncing a folder, and detecting a full disk.</summary>
internal static partial class NativeDisk
{
    // ENOSPC and EDQUOT of Linux, EDQUOT of macOS, ERROR_DISK_FULL and ERROR_HANDLE_DISK_FULL of Windows.
    private const int NoSpace = 28;
    private const int QuotaLinux = 122;
    private const int QuotaMac = 69;

    // EINVAL on Linux; O_RDWR, O_DSYNC and O_CLOEXEC on Linux, and O_DIRECT for its two architectures.
    private const int Invalid = 22;
    private const int DirectAlignment = 512;
    private const int ReadWrite = 2;
    private const int DataSync = 0x1000;
    private const int CloseOnExec = 0x80000;
    private const int DirectX64 = 0x4000;
    private const int DirectArm64 = 0x10000;
    private const int DiskFullWindows = unchecked((int)0x80070070);
    private const int HandleDiskFullWindows = unchecked((int)0x80070027);

    /// <summary>Whether the disk cannot read a sector: EIO, or ERROR_CRC of Windows.</summary>
    public static bool IsUnreadable(IOException failure) => failure.HResult is 5 or unchecked((int)0x80070017);

    public static bool IsFull(IOException failure) =>
        failure.HResult is DiskFullWindows or HandleDiskFullWindows
        || (!OperatingSystem.IsWindows() && failure.HResult is NoSpace or QuotaLinux or QuotaMac);

    /// <summary>
    /// Syncs a file's data. On Linux, this omits the inode's times, which would cost a journal write. On other systems, it uses the base
    /// library.
    /// </summary>
    public static void SyncData(SafeFileHandle handle, string path)
    {
        if (!OperatingSystem.IsLinux())
        {
            RandomAccess.FlushToDisk(handle);
            return;
        }

        if (FdataSync(handle) != 0)
        {
            var error = Marshal.GetLastPInvokeError();
            throw new IOException($"syncing {path} failed: {Marshal.GetPInvokeErrorMessage(error)}", error);
        }
    }

    /// <summary>
    /// Opens a file a second time, so that writes bypass the kernel's cache and are on disk when they return. This takes one call instead
    /// of two and copies nothing. Returns null if the system or the file system does not support it.
    /// </summary>
    public static SafeFileHandle? TryOpenDirect(SafeFileHandle file)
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
        var descriptor = Open($"/proc/self/fd/{file.DangerousGetHandle()}", ReadWrite | DataSync | CloseOnExec | direct);
        return descriptor < 0 ? null : new SafeFileHandle(descriptor, ownsHandle: true);
    }

    /// <summary>Whether a write has the alignment in memory and in the file that most disks require to bypass the cache.</summary>
    public static bool IsAligned(nint address, int length, long offset) => ((address | length | offset) & (DirectAlignment - 1)) == 0;

    /// <summary>Whether a write that bypasses the cache failed because of its alignment.</summary>
    public static bool IsRefused(IOException failure) => failure.HResult == Invalid;

    /// <summary>
    /// Makes renames, creations and deletions durable. Windows has no such call, and its journaled file system does not need one.
    /// </summary>
    public static void SyncFolder(string folder)
    {
        if (OperatingSystem.IsWindows())
        {
            return;
        }

        var descriptor = Open(folder, 0);
        if (descriptor < 0)
        {
            throw Failure(folder);
        }

        try
        {
            if (FSync(descriptor) != 0)
            {
                throw Failure(folder);
            }
        }
        finally
        {
            _ = Close(descriptor);
        }
    }

    private static IOException Failure(string folder)
    {
        var error = Marshal.GetLastPInvokeError();
        return new($"syncing the folder {folder} failed: {Marshal.GetPInvokeErrorMessage(error)}", error);
    }

    [LibraryImport("libc", EntryPoint = "fdatasync", SetLastError = true)]
    private static partial int FdataSync(SafeFileHandle handle);

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    private static partial int FSync(int descriptor);

    [LibraryImport("libc", EntryPoint = "close", SetLastError = true)]
    private static partial int Close(int descriptor);
}
