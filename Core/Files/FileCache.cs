using System.Runtime.InteropServices;

namespace Wetware.Core.Files;

/// <summary>Controls the operating system's page cache, from which a read can succeed although the data on the disk is damaged.</summary>
internal static partial class FileCache
{
    // POSIX_FADV_DONTNEED
    private const int DontNeed = 4;

    /// <summary>
    /// Drops a file's synced bytes from the page cache, so that the next read gets them from the disk. It has an effect only on 64-bit
    /// Linux, and never fails.
    /// </summary>
    public static void Evict(string path)
    {
        if (!OperatingSystem.IsLinux() || !Environment.Is64BitProcess)
        {
            return;
        }

        try
        {
            using var file = File.OpenHandle(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            _ = Advise((int)file.DangerousGetHandle(), 0, 0, DontNeed);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // Ignored: the caller's next read of the file fails with the same error.
        }
    }

    [LibraryImport("libc", EntryPoint = "posix_fadvise")]
    private static partial int Advise(int descriptor, long offset, long length, int advice);
}
