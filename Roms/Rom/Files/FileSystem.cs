using System.Runtime.InteropServices;
using System.Text;
using Wetware.Rom.Host;

namespace Wetware.Rom.Files;

/// <summary>Answers the POSIX calls of the runtime's C library with WASI. A negative result is an error number.</summary>
internal sealed unsafe class FileSystem
{
    // AT_FDCWD, AT_SYMLINK_NOFOLLOW and AT_REMOVEDIR.
    private const int WorkingDirectory = -100;
    private const int DoNotFollow = 0x100;
    private const int RemoveFolder = 0x200;

    // WASI's lookup flag.
    private const int Follow = 1;

    // WASI's flag O_DIRECTORY of path_open, and Wetware's own flag that opens a file as FileShare.None does.
    private const int MustBeFolder = 2;
    private const int Locked = 1 << 15;

    private readonly OpenDescriptors _descriptors = new();
    private string _directory = "/";
    private bool _hostLocks;
    private bool _locksNextOpen;

    private GrantedFolders Folders => field ??= new();

    /// <summary>Makes the next open of a file exclude all others, by this program or another.</summary>
    /// <returns>False if the host cannot lock files.</returns>
    public bool TryLockNextOpen(string path)
    {
        // Without a granted folder, the open is denied anyway.
        if (!_hostLocks && Folders.Find(path) is var (folder, _))
        {
            // A host that does not know the flag refuses it for a folder, although it may ignore it for a file.
            int opened;
            var name = (byte)'.';
            var errno = Native.Call(NativeFunction.PathOpen, folder, 0, (long)&name, 1, MustBeFolder | Locked, 0, 0, 0, (long)&opened);
            if (errno == Errno.Invalid)
            {
                return false;
            }

            Native.Check(errno, NativeFunction.PathOpen);
            Native.Require(NativeFunction.FdClose, opened);
            _hostLocks = true;
        }

        _locksNextOpen = true;
        return true;
    }

    public int Answer(Syscall call, long* arguments)
    {
        var descriptor = (int)arguments[0];
        return call switch
        {
            // The C library expects WASI's positive error number from this one.
            Syscall.Close => (int)_descriptors.Close(descriptor),
            Syscall.Fcntl64 => _descriptors.Control(descriptor, (int)arguments[1]),
            Syscall.Getdents64 => _descriptors.ReadFolder(descriptor, (byte*)arguments[1], (int)arguments[2]),
            Syscall.Fstat64 => Stat(descriptor, (byte*)arguments[1]),
            Syscall.Ftruncate64 => Result(Native.Call(NativeFunction.FdFilestatSetSize, descriptor, arguments[1])),
            Syscall.Getcwd => GetDirectory(new((byte*)arguments[0], (int)arguments[1])),
            Syscall.Chmod or Syscall.Fchmod => Result(Errno.NotPermitted),
            Syscall.Ioctl => Result(Errno.NotTerminal),
            Syscall.Chdir => SetDirectory(Absolute(arguments[0])),
            Syscall.Stat64 => Stat(Absolute(arguments[0]), Follow, (byte*)arguments[1]),
            Syscall.Lstat64 => Stat(Absolute(arguments[0]), 0, (byte*)arguments[1]),
            Syscall.Rmdir => CallAt(NativeFunction.PathRemoveDirectory, Absolute(arguments[0])),
            Syscall.Symlinkat when (int)arguments[1] == WorkingDirectory => Symlink((byte*)arguments[0], Absolute(arguments[2])),
            Syscall.Utimensat when arguments[1] == 0 => SetTimes(descriptor, null, (byte*)arguments[2], 0),
            _ when descriptor == WorkingDirectory => AnswerAt(call, Absolute(arguments[1]), arguments + 2),

            // .NET never names a path relative to an open folder.
            _ => Result(Errno.NotImplemented),
        };
    }

    private int AnswerAt(Syscall call, string path, long* rest) =>
        call switch
        {
            Syscall.Openat => Open(path, (int)rest[0]),
            Syscall.Newfstatat => Stat(path, Lookup(rest[1]), (byte*)rest[0]),
            Syscall.Faccessat => Status(path, Follow, out _),
            Syscall.Mkdirat => CallAt(NativeFunction.PathCreateDirectory, path),
            Syscall.Unlinkat when (rest[0] & RemoveFolder) != 0 => CallAt(NativeFunction.PathRemoveDirectory, path),
            Syscall.Unlinkat => CallAt(NativeFunction.PathUnlinkFile, path),
            Syscall.Readlinkat => ReadLink(path, rest[0], rest[1]),
            Syscall.Renameat when (int)rest[0] == WorkingDirectory => Rename(path, Absolute(rest[1])),
            Syscall.Utimensat => SetTimes(0, path, (byte*)rest[0], Lookup(rest[1])),
            _ => Result(Errno.NotImplemented),
        };

    private static int Lookup(long flags) => (flags & DoNotFollow) == 0 ? Follow : 0;

    /// <summary>.NET does not know WASI's error for a missing right, and would not throw UnauthorizedAccessException for it.</summary>
    private static int Result(Errno errno) => -(int)(errno == Errno.NotCapable ? Errno.Access : errno);

    private string Absolute(long path) => Path.GetFullPath(Marshal.PtrToStringUTF8((nint)path)!, _directory);

    /// <summary>Calls a function whose parameters are a folder, a path below it, and the rest.</summary>
    private int CallAt(NativeFunction function, string path, params ReadOnlySpan<long> rest) => CallAt(function, [], path, [], rest);

    /// <summary>Calls a function whose parameters are <c>before</c>, a folder, <c>lookup</c>, a path below it, and the rest.</summary>
    private int CallAt(NativeFunction function, ReadOnlySpan<long> before, string path, ReadOnlySpan<long> lookup, ReadOnlySpan<long> rest)
    {
        if (Folders.Find(path) is not var (folder, below))
        {
            return Result(Errno.Access);
        }

        fixed (byte* name = below)
        {
            return Result(Native.Call(function, [.. before, folder, .. lookup, (long)name, below.Length, .. rest]));
        }
    }

    private int Open(string path, int flags)
    {
        // Each pair is a flag of POSIX and its equivalent: O_CREAT, O_DIRECTORY, O_EXCL and O_TRUNC; then O_APPEND and O_SYNC.
        var how = Map(0x40, 1) | Map(0x10000, MustBeFolder) | Map(0x80, 4) | Map(0x200, 8);
        var descriptorFlags = Map(0x400, 1) | Map(0x101000, 16);
        const int NoFollow = 0x20000;

        // All of WASI's rights to files, less those that the access mode excludes.
        const long All = (1L << 28) - 1;
        const long Reading = (1 << 1) | (1 << 14);
        const long Writing = (1 << 0) | (1 << 6) | (1 << 8) | (1 << 22);
        var rights = (flags & 3) switch
        {
            0 => All & ~Writing,
            1 => All & ~Reading,
            _ => All,
        };
        if (_locksNextOpen)
        {
            how |= Locked;
            _locksNextOpen = false;
        }

        int opened;
        var lookup = (flags & NoFollow) == 0 ? Follow : 0;
        var result = CallAt(NativeFunction.PathOpen, [], path, [lookup], [how, rights, All, descriptorFlags, (long)&opened]);

        // .NET takes this error for a sharing violation.
        if (result == Result(Errno.Busy))
        {
            return Result(Errno.Again);
        }

        return result < 0 ? result : opened;

        int Map(int posix, int wasi) => (flags & posix) != 0 ? wasi : 0;
    }

    /// <summary>
    /// Outside the granted folders, only their ancestors exist, and all other calls are denied. .NET needs the ancestors: it lists the
    /// entry ".." of <c>/out</c> unless <c>/</c> is a folder.
    /// </summary>
    private int Status(string path, int lookup, out FileStatus status)
    {
        if (Folders.Find(path) is null)
        {
            status = FileStatus.OfFolder;
            return Folders.IsAncestor(path) ? 0 : Result(Errno.NoEntry);
        }

        FileStatus read = default;
        var result = CallAt(NativeFunction.PathFilestatGet, [], path, [lookup], [(long)&read]);
        status = read;
        return result;
    }

    private int Stat(string path, int lookup, byte* stat)
    {
        var result = Status(path, lookup, out var status);
        status.WriteStat(stat);
        return result;
    }

    private static int Stat(int descriptor, byte* stat)
    {
        FileStatus status = default;
        var result = Result(Native.Call(NativeFunction.FdFilestatGet, descriptor, (long)&status));
        status.WriteStat(stat);
        return result;
    }

    private int GetDirectory(Span<byte> buffer) =>
        Encoding.UTF8.TryGetBytes(_directory + "\0", buffer, out var count) ? count : Result(Errno.Range);

    private int SetDirectory(string path)
    {
        var result = Status(path, Follow, out var status);
        if (result < 0)
        {
            return result;
        }

        if (!status.IsFolder)
        {
            return Result(Errno.NotDirectory);
        }

        _directory = Path.TrimEndingDirectorySeparator(path);
        return 0;
    }

    private int Symlink(byte* target, string path)
    {
        var length = MemoryMarshal.CreateReadOnlySpanFromNullTerminated(target).Length;
        return CallAt(NativeFunction.PathSymlink, [(long)target, length], path, [], []);
    }

    private int ReadLink(string path, long buffer, long capacity)
    {
        int count;
        var result = CallAt(NativeFunction.PathReadlink, path, buffer, capacity, (long)&count);
        return result < 0 ? result : count;
    }

    private int Rename(string from, string to)
    {
        if (Folders.Find(to) is not var (folder, below))
        {
            return Result(Errno.Access);
        }

        fixed (byte* name = below)
        {
            return CallAt(NativeFunction.PathRename, from, folder, (long)name, below.Length);
        }
    }

    /// <summary>Sets the times of the last access and change: of the path, or of the descriptor if there is no path.</summary>
    private int SetTimes(int descriptor, string? path, byte* times, int lookup)
    {
        const int BothGiven = 1 | 4;
        const int BothNow = 2 | 8;
        const int TimespecBytes = 16;
        ReadOnlySpan<long> values = [0, 0, BothNow];
        if (times is not null)
        {
            values = new[] { FileStatus.ReadTime(times), FileStatus.ReadTime(times + TimespecBytes), BothGiven };
        }

        return path is null
            ? Result(Native.Call(NativeFunction.FdFilestatSetTimes, [descriptor, .. values]))
            : CallAt(NativeFunction.PathFilestatSetTimes, [], path, [lookup], values);
    }
}
