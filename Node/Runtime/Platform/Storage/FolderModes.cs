using System.Runtime.Versioning;

namespace Wetware.Host.Platform.Storage;

/// <summary>
/// Keeps the node's files private: folders have mode 0700 and files 0600. Files and folders with other modes, from an earlier version or a
/// copy, are corrected at the start.
/// </summary>
internal static class FolderModes
{
    private const UnixFileMode Others =
        UnixFileMode.GroupRead
        | UnixFileMode.GroupWrite
        | UnixFileMode.GroupExecute
        | UnixFileMode.OtherRead
        | UnixFileMode.OtherWrite
        | UnixFileMode.OtherExecute;

    private static readonly EnumerationOptions s_within = new()
    {
        RecurseSubdirectories = true,
        AttributesToSkip = FileAttributes.ReparsePoint,
    };

    /// <summary>
    /// Removes the permissions of other users from the given files and folders. It does not recurse: use <c>Within</c> to list the content
    /// of a folder.
    /// </summary>
    /// <returns>
    /// The number of files and folders that others could use, and why their permissions could not be changed, if that failed.
    /// </returns>
    public static (int Count, string? Failure) Close(IEnumerable<string> entries) =>
        OperatingSystem.IsWindows() ? (0, null) : CloseAll(entries);

    /// <summary>Whether a folder is public by design, like /tmp.</summary>
    public static bool IsPublic(string folder) =>
        !OperatingSystem.IsWindows() && File.GetUnixFileMode(folder).HasFlag(UnixFileMode.StickyBit);

    [UnsupportedOSPlatform("windows")]
    private static (int Count, string? Failure) CloseAll(IEnumerable<string> entries)
    {
        var count = 0;
        string? reason = null;
        foreach (var entry in entries)
        {
            try
            {
                count += Close(entry) ? 1 : 0;
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
            {
                // The root of a volume often belongs to another user, while the files in it can still be corrected.
                count++;
                reason ??= failure.Message;
            }
        }

        return (count, reason);
    }

    /// <summary>The whole content of a folder, without links, because they may lead outside.</summary>
    public static IEnumerable<string> Within(string folder) =>
        Directory.Exists(folder) ? Directory.EnumerateFileSystemEntries(folder, "*", s_within) : [];

    [UnsupportedOSPlatform("windows")]
    private static bool Close(string entry)
    {
        var mode = File.GetUnixFileMode(entry);
        if ((mode & Others) == 0)
        {
            return false;
        }

        File.SetUnixFileMode(entry, mode & ~Others);
        return (File.GetUnixFileMode(entry) & Others) == 0 ? true : throw new IOException("its file system ignores modes");
    }
}
