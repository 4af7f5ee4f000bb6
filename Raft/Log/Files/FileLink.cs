using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Wetware.Raft.Log.Files;

/// <summary>
/// Checks whether a path still refers to an open file. On Linux, a check compares inode numbers with one system call, and allocates
/// nothing. Elsewhere, it only finds out whether the path exists.
/// </summary>
internal sealed unsafe partial class FileLink
{
    // AT_FDCWD, AT_EMPTY_PATH, STATX_INO, the size of struct statx and the offset of stx_ino, and EACCES.
    private const int CurrentFolder = -100;
    private const int EmptyPath = 0x1000;
    private const uint InodeField = 0x100;
    private const int StatusBytes = 256;
    private const int InodeOffset = 32;
    private const int AccessDenied = 13;

    // STATX_NLINK, and the offset of stx_nlink.
    private const uint LinksField = 0x4;
    private const int LinksOffset = 16;

    // STATX_BTIME, and the offset of stx_btime, which has 64 bits of seconds and 32 of nanoseconds.
    private const uint BirthField = 0x800;
    private const int BirthOffset = 80;

    private readonly string _path;
    private readonly byte[] _nativePath;

    /// <summary>The inode number of the open file; zero if the system does not report it.</summary>
    private readonly ulong _inode;

    public FileLink(SafeFileHandle file, string folder, string name)
    {
        (Name, _path) = (name, Path.Combine(folder, name));
        _nativePath = Encoding.UTF8.GetBytes(_path + '\0');
        try
        {
            _inode = OperatingSystem.IsLinux() ? InodeOf((int)file.DangerousGetHandle(), [0], EmptyPath) : 0;
        }
        catch (EntryPointNotFoundException)
        {
            // The C library is too old to have statx.
            _inode = 0;
        }
    }

    public string Name { get; }

    /// <summary>Whether the path still leads to the file.</summary>
    public bool IsIntact =>
        _inode == 0 ? File.Exists(_path)
        : InodeOf(CurrentFolder, _nativePath, 0) is var found and not 0 ? found == _inode
        : Marshal.GetLastPInvokeError() == AccessDenied || File.Exists(_path);

    /// <summary>Whether an open file is known to have been deleted. False if that cannot be checked.</summary>
    public static bool IsDeleted(SafeFileHandle file)
    {
        var status = stackalloc ulong[StatusBytes / sizeof(ulong)];
        try
        {
            return OperatingSystem.IsLinux()
                && StatX((int)file.DangerousGetHandle(), [0], EmptyPath, LinksField, status) == 0
                && ((uint*)status)[LinksOffset / sizeof(uint)] == 0;
        }
        catch (EntryPointNotFoundException)
        {
            return false;
        }
    }

    /// <summary>
    /// The birth time of a file in Unix nanoseconds; zero if it is not known. Only Linux has one that programs cannot set: elsewhere, tools
    /// copy it with the file.
    /// </summary>
    public static long BirthOf(string path)
    {
        var status = stackalloc ulong[StatusBytes / sizeof(ulong)];
        new Span<byte>(status, StatusBytes).Clear();
        try
        {
            if (!OperatingSystem.IsLinux() || StatX(CurrentFolder, Encoding.UTF8.GetBytes(path + '\0'), 0, BirthField, status) != 0)
            {
                return 0;
            }
        }
        catch (EntryPointNotFoundException)
        {
            return 0;
        }

        // The first field, stx_mask, says what the file system has filled in.
        var birth = (long*)status + (BirthOffset / sizeof(long));
        return (*(uint*)status & BirthField) == 0 ? 0 : (birth[0] * 1_000_000_000) + *(uint*)(birth + 1);
    }

    /// <summary>
    /// Returns the inode number of a file; zero on failure. It asks for no timestamps, because reading them would make Linux update the
    /// inode at the next write.
    /// </summary>
    private static ulong InodeOf(int descriptor, ReadOnlySpan<byte> path, int flags)
    {
        var status = stackalloc ulong[StatusBytes / sizeof(ulong)];
        return StatX(descriptor, path, flags, InodeField, status) == 0 ? status[InodeOffset / sizeof(ulong)] : 0;
    }

    [LibraryImport("libc", EntryPoint = "statx", SetLastError = true)]
    private static partial int StatX(int descriptor, ReadOnlySpan<byte> path, int flags, uint mask, ulong* status);
}
