using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Wetware.Wasm.Platform;

/// <summary>
/// The system calls for what the base library hides: inodes, hard links, and times in nanoseconds. None of them follows a symbolic link in
/// the last component of a path. A failure is an <see cref="IOException"/> with the error number, as in the base library.
/// </summary>
internal static unsafe partial class LinuxFiles
{
    /// <summary>AT_FDCWD: passed instead of a folder's descriptor, so that the path alone names the file.</summary>
    public const int ByPath = -100;

    private const int NoFollow = 0x100;
    private const int EmptyPath = 0x1000;
    private const int BasicFields = 0x7ff;
    private const int NoEntry = 2;
    private const long KeepTime = (1L << 30) - 2;
    private const long Billion = 1_000_000_000;

    /// <summary>False in the cluster simulator too, whose disks only the base library reaches.</summary>
    public static bool IsAvailable => OperatingSystem.IsLinux();

    public static FileStatus? Status(int file, string path)
    {
        if (Statx(file, path, NoFollow | EmptyPath, BasicFields, out var raw) != 0)
        {
            return Marshal.GetLastPInvokeError() == NoEntry ? null : throw Failure();
        }

        var type = (raw.Mode >> 12) switch
        {
            2 => FileType.CharacterDevice,
            4 => FileType.Directory,
            8 => FileType.RegularFile,
            10 => FileType.SymbolicLink,
            _ => FileType.Unknown,
        };
        return new FileStatus(type, raw.Device, raw.Inode, raw.Links, raw.Size, raw.Accessed.Total, raw.Modified.Total, raw.Changed.Total);
    }

    public static bool IsOwn(string path) =>
        IsAvailable && Statx(ByPath, path, NoFollow, BasicFields, out var raw) == 0 && raw.Owner == User();

    public static void SetTimes(int file, string path, long? accessed, long? modified)
    {
        var times = stackalloc long[]
        {
            (accessed / Billion) ?? 0,
            (accessed % Billion) ?? KeepTime,
            (modified / Billion) ?? 0,
            (modified % Billion) ?? KeepTime,
        };
        Check(file == ByPath ? SetPathTimes(file, path, times, NoFollow) : SetFileTimes(file, times));
    }

    public static void Link(string source, string target) => Check(LinkAt(ByPath, source, ByPath, target, 0));

    public static void Move(string source, string target) => Check(Rename(source, target));

    /// <summary>Opens a file, folder or link only as a reference (O_PATH), without access to its content.</summary>
    public static SafeFileHandle Pin(int folder, string name)
    {
        // O_PATH and O_CLOEXEC. O_NOFOLLOW differs between processors.
        const int Flags = 0x200000 | 0x80000;
        var noFollow = RuntimeInformation.ProcessArchitecture
            is Architecture.Arm
                or Architecture.Armv6
                or Architecture.Arm64
                or Architecture.Ppc64le
            ? 0x8000
            : 0x20000;
        return OpenAt(folder, name, Flags | noFollow, 0) is >= 0 and var file ? new(file, ownsHandle: true) : throw Failure();
    }

    private static void Check(int result)
    {
        if (result != 0)
        {
            throw Failure();
        }
    }

    private static IOException Failure()
    {
        var number = Marshal.GetLastPInvokeError();
        return new IOException(Marshal.GetPInvokeErrorMessage(number), number);
    }

    [LibraryImport("libc", EntryPoint = "statx", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Statx(int folder, string path, int flags, int fields, out RawStatus status);

    [LibraryImport("libc", EntryPoint = "openat", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int OpenAt(int folder, string path, int flags, int mode);

    [LibraryImport("libc", EntryPoint = "utimensat", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int SetPathTimes(int folder, string path, long* times, int flags);

    [LibraryImport("libc", EntryPoint = "futimens", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int SetFileTimes(int file, long* times);

    [LibraryImport("libc", EntryPoint = "linkat", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int LinkAt(int folder, string source, int targetFolder, string target, int flags);

    [LibraryImport("libc", EntryPoint = "rename", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Rename(string source, string target);

    [LibraryImport("libc", EntryPoint = "geteuid")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial uint User();

    /// <summary>struct statx, which is the same on all processors.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 256)]
    private readonly struct RawStatus
    {
        [FieldOffset(16)]
        public readonly uint Links;

        [FieldOffset(20)]
        public readonly uint Owner;

        [FieldOffset(28)]
        public readonly ushort Mode;

        [FieldOffset(32)]
        public readonly ulong Inode;

        [FieldOffset(40)]
        public readonly long Size;

        [FieldOffset(64)]
        public readonly RawTime Accessed;

        [FieldOffset(96)]
        public readonly RawTime Changed;

        [FieldOffset(112)]
        public readonly RawTime Modified;

        [FieldOffset(136)]
        public readonly ulong Device;
    }

    [StructLayout(LayoutKind.Sequential)]
    private readonly struct RawTime
    {
        public readonly long Seconds;
        public readonly uint Nanoseconds;

        public long Total => (Seconds * Billion) + Nanoseconds;
    }
}
