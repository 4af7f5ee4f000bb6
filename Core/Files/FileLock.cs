using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Wetware.Core.Files;

/// <summary>
/// Exclusive locks on files. On Unix, .NET takes none for <see cref="FileShare.None"/> if the application has set
/// <c>System.IO.DisableFileLocking</c>. So open each file that needs exclusive access with that mode, and then pass it to this class, which
/// locks it explicitly.
/// </summary>
internal static partial class FileLock
{
    // LOCK_EX | LOCK_NB
    private const int ExclusiveAtOnce = 2 | 4;

    private static int WouldBlock => OperatingSystem.IsLinux() ? 11 : 35;

    /// <inheritdoc cref="Take(SafeFileHandle, string)"/>
    public static FileStream Take(FileStream file)
    {
        _ = Take(file.SafeFileHandle, file.Name);
        return file;
    }

    /// <summary>
    /// Locks a file until it is closed, and returns it. Like .NET, it succeeds on a file system that does not support locks; see
    /// <see cref="FindObstacle"/>.
    /// </summary>
    /// <exception cref="IOException">
    /// Another handle holds a lock on the file. The given handle is then closed. The HResult is the same as in .NET's own sharing
    /// violation.
    /// </exception>
    public static SafeFileHandle Take(SafeFileHandle file, string path)
    {
        var descriptor = file.DangerousGetHandle();
        if (OperatingSystem.IsWindows() || Flock((int)descriptor, ExclusiveAtOnce) == 0 || Marshal.GetLastPInvokeError() != WouldBlock)
        {
            return file;
        }

        // Close the descriptor through a new handle, so that DeleteOnClose does not remove the file of the process that holds the lock.
        file.SetHandleAsInvalid();
        new SafeFileHandle(descriptor, ownsHandle: true).Dispose();
        throw new IOException($"the file '{path}' is being used by another process", WouldBlock);
    }

    /// <summary>
    /// Why a file that was passed to <see cref="Take(FileStream)"/> could not be locked, such as a file system without locks; null if it is
    /// locked.
    /// </summary>
    public static string? FindObstacle(SafeFileHandle file) =>
        OperatingSystem.IsWindows() || Flock((int)file.DangerousGetHandle(), ExclusiveAtOnce) == 0
            ? null
            : Marshal.GetLastPInvokeErrorMessage();

    [LibraryImport("libc", EntryPoint = "flock", SetLastError = true)]
    private static partial int Flock(int descriptor, int operation);
}
