using System.Security.Cryptography;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Wetware.Wasm.Platform;

/// <summary>
/// Operations on files that differ between systems. All of them work on Linux. Elsewhere, the inode is a hash of the path, and hard links
/// and the times of links are not supported.
/// </summary>
internal static class HostFiles
{
    /// <summary>The status of a file, folder or link; null if there is none.</summary>
    public static FileStatus? Status(string path)
    {
        if (LinuxFiles.IsAvailable)
        {
            return LinuxFiles.Status(LinuxFiles.ByPath, path);
        }

        var info = new FileInfo(path);
        var type =
            info.LinkTarget is not null ? FileType.SymbolicLink
            : info.Exists ? FileType.RegularFile
            : FileType.Directory;
        return type == FileType.Directory && !Directory.Exists(path)
            ? null
            : Portable(type, path, info.Exists ? info.Length : 0, info.LastAccessTimeUtc, info.LastWriteTimeUtc);
    }

    public static FileStatus Status(SafeFileHandle file, string openedAs) =>
        LinuxFiles.IsAvailable
            ? LinuxFiles.Status((int)file.DangerousGetHandle(), "") ?? throw new FileNotFoundException()
            : Portable(
                FileType.RegularFile,
                openedAs,
                RandomAccess.GetLength(file),
                File.GetLastAccessTimeUtc(file),
                File.GetLastWriteTimeUtc(file)
            );

    /// <summary>
    /// Whether only the current user can write to a file or folder. On Windows it checks nothing and returns true, because the folders of a
    /// user are private by default there.
    /// </summary>
    public static bool IsPrivate(string path) =>
        OperatingSystem.IsWindows()
        || (
            (File.GetUnixFileMode(path) & (UnixFileMode.GroupWrite | UnixFileMode.OtherWrite)) == 0
            && (!OperatingSystem.IsLinux() || LinuxFiles.IsOwn(path))
        );

    public static void SetTimes(string path, long? accessed, long? modified)
    {
        if (LinuxFiles.IsAvailable)
        {
            LinuxFiles.SetTimes(LinuxFiles.ByPath, path, accessed, modified);
            return;
        }

        FileSystemInfo info = Status(path)?.Type switch
        {
            FileType.SymbolicLink => throw new PlatformNotSupportedException(),
            FileType.Directory => new DirectoryInfo(path),
            _ => new FileInfo(path),
        };
        info.LastAccessTimeUtc = Time(accessed) ?? info.LastAccessTimeUtc;
        info.LastWriteTimeUtc = Time(modified) ?? info.LastWriteTimeUtc;
    }

    public static void SetTimes(SafeFileHandle file, long? accessed, long? modified)
    {
        if (LinuxFiles.IsAvailable)
        {
            LinuxFiles.SetTimes((int)file.DangerousGetHandle(), "", accessed, modified);
            return;
        }

        File.SetLastAccessTimeUtc(file, Time(accessed) ?? File.GetLastAccessTimeUtc(file));
        File.SetLastWriteTimeUtc(file, Time(modified) ?? File.GetLastWriteTimeUtc(file));
    }

    /// <summary>Renames a file or folder. If the target is a file or an empty folder, it is replaced.</summary>
    public static void Move(string source, string target)
    {
        if (LinuxFiles.IsAvailable)
        {
            LinuxFiles.Move(source, target);
        }
        else if (Status(source)?.Type != FileType.Directory)
        {
            File.Move(source, target, overwrite: true);
        }
        else if (source != target)
        {
            if (Status(target)?.Type == FileType.Directory)
            {
                Directory.Delete(target);
            }

            Directory.Move(source, target);
        }
    }

    public static long Nanoseconds(DateTime time) => (time - DateTime.UnixEpoch).Ticks * TimeSpan.NanosecondsPerTick;

    private static DateTime? Time(long? nanoseconds) =>
        nanoseconds is { } time ? DateTime.UnixEpoch.AddTicks(time / TimeSpan.NanosecondsPerTick) : null;

    private static FileStatus Portable(FileType type, string path, long size, DateTime accessed, DateTime modified)
    {
        var inode = BitConverter.ToUInt64(SHA256.HashData(Encoding.UTF8.GetBytes(path)));
        return new FileStatus(type, 0, inode, 1, size, Nanoseconds(accessed), Nanoseconds(modified), Nanoseconds(modified));
    }
}
