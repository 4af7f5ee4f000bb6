using System.Runtime.Versioning;
using System.Security.AccessControl;
using System.Security.Principal;

namespace Wetware.Host.Platform.Storage;

/// <summary>
/// Keeps the node's files private: folders have mode 0700 and files 0600. On Windows, only the user, the system and administrators have
/// access. Files and folders with other permissions, from an earlier version or a copy, are corrected at the start.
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
    public static (int Count, string? Failure) Close(IEnumerable<string> entries)
    {
        var count = 0;
        string? reason = null;
        foreach (var entry in entries)
        {
            try
            {
                count += (OperatingSystem.IsWindows() ? CloseOnWindows(entry) : Close(entry)) ? 1 : 0;
            }
            catch (Exception failure)
                when (failure is IOException or UnauthorizedAccessException or NotSupportedException or InvalidOperationException)
            {
                // The root of a volume often belongs to another user, while the files in it can still be corrected.
                count++;
                reason ??= failure.Message;
            }
        }

        return (count, reason);
    }

    /// <summary>Whether a folder is public by design, like /tmp.</summary>
    public static bool IsPublic(string folder) =>
        !OperatingSystem.IsWindows() && File.GetUnixFileMode(folder).HasFlag(UnixFileMode.StickyBit);

    /// <summary>Whether the mode of a file or folder lets other users in.</summary>
    public static bool IsOpen(string entry) => !OperatingSystem.IsWindows() && (File.GetUnixFileMode(entry) & Others) != 0;

    /// <summary>The whole content of a folder, without links, because they may lead outside.</summary>
    public static IEnumerable<string> Within(string folder) =>
        Directory.Exists(folder) ? Directory.EnumerateFileSystemEntries(folder, "*", s_within) : [];

    /// <summary>Replaces an access control list that names others, and stops its inheritance. New entries of a folder inherit the new one.</summary>
    [SupportedOSPlatform("windows")]
    private static bool CloseOnWindows(string entry)
    {
        using var user = WindowsIdentity.GetCurrent();
        SecurityIdentifier[] trusted =
        [
            user.User!,
            new(WellKnownSidType.LocalSystemSid, null),
            new(WellKnownSidType.BuiltinAdministratorsSid, null),
        ];
        var isFolder = Directory.Exists(entry);
        FileSystemSecurity current = isFolder
            ? new DirectorySecurity(entry, AccessControlSections.Access)
            : new FileSecurity(entry, AccessControlSections.Access);
        var isOpen = false;
        foreach (
            FileSystemAccessRule rule in current.GetAccessRules(includeExplicit: true, includeInherited: true, typeof(SecurityIdentifier))
        )
        {
            isOpen |= rule.AccessControlType == AccessControlType.Allow && !trusted.Contains(rule.IdentityReference);
        }

        if (!isOpen)
        {
            return false;
        }

        FileSystemSecurity closed = isFolder ? new DirectorySecurity() : new FileSecurity();
        closed.SetAccessRuleProtection(isProtected: true, preserveInheritance: false);
        var inheritance = isFolder ? InheritanceFlags.ContainerInherit | InheritanceFlags.ObjectInherit : InheritanceFlags.None;
        foreach (var account in trusted)
        {
            closed.AddAccessRule(new(account, FileSystemRights.FullControl, inheritance, PropagationFlags.None, AccessControlType.Allow));
        }

        if (closed is DirectorySecurity ofFolder)
        {
            new DirectoryInfo(entry).SetAccessControl(ofFolder);
        }
        else
        {
            new FileInfo(entry).SetAccessControl((FileSecurity)closed);
        }

        return true;
    }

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
