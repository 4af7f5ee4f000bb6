using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Wetware.Core.Files;

/// <summary>
/// Makes files and folders durable, and throws an <see cref="IOException"/> if the system reports a failure. The base library's calls
/// ignore a failed fsync on Unix, and it has no call that syncs a folder. After a failure, the system may have dropped the written data, so
/// a second sync proves nothing: write the data again.
/// </summary>
internal static unsafe partial class DiskSync
{
    // EINTR, EACCES and EINVAL are the same on Linux and macOS.
    private const int Interrupted = 4;
    private const int AccessDenied = 13;
    private const int Invalid = 22;
    private const int InappropriateMac = 25;
    private const int NotSupportedMac = 45;
    private const int FullSyncMac = 51;
    private const int CloseOnExecLinux = 0x80000;
    private const int CloseOnExecMac = 0x1000000;
    private const int AccessDeniedWindows = 5;

    /// <summary>Whether a disk or quota is full: ERROR_DISK_FULL, ERROR_HANDLE_DISK_FULL, ENOSPC, or EDQUOT of Linux or macOS.</summary>
    public static bool IsFull(IOException failure) =>
        failure.HResult is unchecked((int)0x80070070) or unchecked((int)0x80070027)
        || (!OperatingSystem.IsWindows() && failure.HResult is 28 or 122 or 69);

    /// <summary>Writes the buffer of a stream, and syncs its file.</summary>
    public static void Sync(FileStream file)
    {
        file.Flush();
        Sync(file.SafeFileHandle, file.Name);
    }

    /// <summary>Syncs the data and the metadata of a file.</summary>
    /// <param name="file">The file.</param>
    /// <param name="path">Its name in the message of a failure.</param>
    public static void Sync(SafeFileHandle file, string path) => Check(Flush(file, isDataOnly: false), path);

    /// <summary>
    /// Syncs the data and the length of a file. On Linux, this omits the file's timestamps, which would cost a journal write.
    /// </summary>
    /// <param name="file">The file.</param>
    /// <param name="path">Its name in the message of a failure.</param>
    public static void SyncData(SafeFileHandle file, string path) => Check(Flush(file, isDataOnly: true), path);

    /// <summary>
    /// Makes the creations, renames and deletions in a folder durable. Like PostgreSQL, it does nothing where that is impossible: on
    /// Windows, on file systems that cannot sync a folder, and for a folder that the user may write but not read.
    /// </summary>
    public static void SyncFolder(string folder)
    {
        if (OperatingSystem.IsWindows())
        {
            return;
        }

        var descriptor = Open(
            folder,
            OperatingSystem.IsLinux() ? CloseOnExecLinux
                : OperatingSystem.IsMacOS() ? CloseOnExecMac
                : 0
        );
        var error = Marshal.GetLastPInvokeError();
        if (descriptor >= 0)
        {
            using var handle = new SafeFileHandle(descriptor, ownsHandle: true);
            error = Flush(handle, isDataOnly: false);
        }

        Check(error == (descriptor < 0 ? AccessDenied : Invalid) ? 0 : error, "the folder " + folder);
    }

    /// <summary>Syncs the folder that contains a file or folder.</summary>
    public static void SyncParent(string path) =>
        SyncFolder(Path.GetDirectoryName(Path.TrimEndingDirectorySeparator(Path.GetFullPath(path))) ?? path);

    /// <summary>Creates a folder and those above it, durably. Does nothing if it exists.</summary>
    /// <param name="folder">The folder.</param>
    /// <param name="isPrivate">Whether only its owner can use it (mode 0700).</param>
    public static void CreateFolder(string folder, bool isPrivate = true)
    {
        var absent = new List<string>();
        for (var above = Path.GetFullPath(folder); above is not null && !Directory.Exists(above); above = Path.GetDirectoryName(above))
        {
            absent.Add(above);
        }

        _ =
            isPrivate && !OperatingSystem.IsWindows()
                ? Directory.CreateDirectory(folder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute)
                : Directory.CreateDirectory(folder);
        absent.ForEach(SyncParent);
    }

    /// <summary>Renames a file or folder within its folder, durably. The new name must be free.</summary>
    public static void Rename(string from, string to)
    {
        BusyFile.Change(() => Directory.Move(from, to));
        SyncParent(to);
    }

    /// <summary>
    /// Renames a file, and replaces any file that has the new name. The rename is durable only after <see cref="SyncFolder"/>.
    /// </summary>
    public static void Replace(string from, string to)
    {
        BusyFile.Change(() => File.Move(from, to, overwrite: true));
        if (OperatingSystem.IsWindows())
        {
            // Windows cannot sync a folder. Syncing the file includes its metadata, and so its new name.
            BusyFile.Change(() =>
            {
                using var file = File.OpenHandle(to, FileMode.Open, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete);
                Sync(file, to);
            });
        }
    }

    /// <summary>Returns the error number of the system; 0 for success.</summary>
    private static int Flush(SafeFileHandle file, bool isDataOnly)
    {
        if (OperatingSystem.IsWindows())
        {
            // Windows denies the call for a handle that cannot write, which has nothing to sync.
            return FlushFileBuffers(file) || Marshal.GetLastPInvokeError() == AccessDeniedWindows ? 0 : Marshal.GetLastPInvokeError();
        }

        int error;
        do
        {
            var result =
                OperatingSystem.IsMacOS() ? FullSync(file)
                : OperatingSystem.IsLinux() && isDataOnly ? Call(Exports.FdataSync, file)
                : Call(Exports.FSync, file);
            error = result == -1 ? Marshal.GetLastPInvokeError() : 0;
        } while (error == Interrupted);

        return error;
    }

    /// <summary>
    /// Syncs with F_FULLFSYNC, because fsync on macOS leaves the data in the drive's cache. Falls back to fsync where that is unsupported,
    /// as on network file systems.
    /// </summary>
    private static int FullSync(SafeFileHandle file) =>
        Fcntl(file, FullSyncMac) != -1 ? 0
        : Marshal.GetLastPInvokeError() is NotSupportedMac or InappropriateMac or Invalid ? Call(Exports.FSync, file)
        : -1;

    /// <summary>Calls a function of the C library through its pointer, and saves errno as a P/Invoke with SetLastError would.</summary>
    private static int Call(nint function, SafeFileHandle file)
    {
        var isHeld = false;
        file.DangerousAddRef(ref isHeld);
        var result = ((delegate* unmanaged<int, int>)function)((int)file.DangerousGetHandle());
        var error = Marshal.GetLastSystemError();
        file.DangerousRelease();
        Marshal.SetLastPInvokeError(error);
        return result;
    }

    private static void Check(int error, string what)
    {
        if (error != 0)
        {
            // The same codes as in the base library's exceptions: errno on Unix, and an HRESULT on Windows.
            var code = OperatingSystem.IsWindows() ? unchecked((int)0x80070000) | error : error;
            throw new IOException($"syncing {what} failed: {Marshal.GetPInvokeErrorMessage(error)}", code);
        }
    }

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    private static partial int Fcntl(SafeFileHandle file, int command);

    [LibraryImport("kernel32", SetLastError = true)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool FlushFileBuffers(SafeFileHandle file);

    /// <summary>
    /// The sync functions, looked up in the whole process, so that a preloaded library can replace them. An import from "libc" would bypass
    /// such a library.
    /// </summary>
    private static class Exports
    {
        public static readonly nint FSync = Find("fsync");
        public static readonly nint FdataSync = OperatingSystem.IsLinux() ? Find("fdatasync") : 0;

        private static nint Find(string name) =>
            OperatingSystem.IsWindows() ? 0 : NativeLibrary.GetExport(NativeLibrary.GetMainProgramHandle(), name);
    }
}
