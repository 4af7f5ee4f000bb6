using Wetware.Core.Files;

namespace Wetware.Client.Identity;

/// <summary>Explains why a file or folder cannot be used, by the error of the operating system, and what to do.</summary>
internal static class StorageFault
{
    // The error codes in exceptions of the base library: errno (Linux, macOS) or HRESULT (Windows).
    private const int ReadOnlyFileSystem = 30;
    private const int WindowsSharingViolation = unchecked((int)0x80070020);

    /// <summary>Whether the failure only means that another process has locked the file.</summary>
    public static bool IsHeld(IOException failure) => failure.HResult == WouldBlock;

    /// <summary>The explanation in one line, without the name of the file.</summary>
    public static string Explain(Exception failure) =>
        failure switch
        {
            UnauthorizedAccessException => "permission denied; the user that runs this node must be able to write there",
            IOException io when DiskSync.IsFull(io) =>
                "no space is left on the disk; free some, or choose a folder on another disk with --data (option DataFolder)",
            IOException { HResult: ReadOnlyFileSystem } => "the file system is read-only; check the disk, and mount it for writing",
            _ => failure.Message,
        };

    private static int WouldBlock =>
        OperatingSystem.IsWindows() ? WindowsSharingViolation
        : OperatingSystem.IsLinux() ? 11
        : 35;
}
