using System.Globalization;
using System.Runtime.InteropServices;
using Wetware.Testing.Deterministic.Os;
using Wetware.Testing.Deterministic.Patching;
using static Wetware.Testing.Deterministic.Hooks.SystemCall;

namespace Wetware.Testing.Deterministic.Hooks;

/// <summary>Hooks that redirect the native functions on paths to the simulated disk. Real files can be read, but not changed.</summary>
internal static unsafe class PathHooks
{
    private const string OwnDescriptors = "/proc/self/fd/";
    private const int Umask = 0b000_010_010;
    private const int PrivateFile = 0b110_000_000;
    private const int PrivateFolder = 0b111_000_000;

    // O_DSYNC
    private const int DataSync = 0x1000;

    private static FileSystem Disk => OsProcess.Current.Computer.Disk;

    [Hook("GetCwd")]
    public static long CurrentFolder(byte* room, int length)
    {
        WriteText(FileSystem.MountPoint, room, length);
        return (long)room;
    }

    [Hook("Open")]
    public static long Open(byte* name, OpenFlags flags, int permissions)
    {
        if (PathOf(name) is not { } path)
        {
            return (flags & (OpenFlags.Write | OpenFlags.Create)) == 0 ? Hook.Real : Refuse(name);
        }

        var error = flags.HasFlag(OpenFlags.Create) ? Disk.Create(path, isFolder: false, permissions & ~Umask) : Errno.None;
        if (Disk.Find(path) is not { } node)
        {
            return Result(Errno.NoEntry);
        }

        if ((error != Errno.None && flags.HasFlag(OpenFlags.Exclusive)) || (node.Content is null && (flags & OpenFlags.Write) != 0))
        {
            return Result(node.Content is null ? Errno.IsFolder : error);
        }

        var file = new OpenFile(Disk, node, flags.HasFlag(OpenFlags.Sync));
        return Result(flags.HasFlag(OpenFlags.Truncate) ? file.Truncate(0) : Errno.None, Kernel.Current.Descriptors.Add(file));
    }

    /// <summary>
    /// Simulates the C library's <c>open</c>, which Wetware uses to sync a folder, and to reopen an open file for direct I/O.
    /// </summary>
    [Hook("libc.open")]
    public static long OpenDirectly(byte* name, int flags)
    {
        if (ReadText(name).Split(OwnDescriptors) is not ["", var number])
        {
            return Open(name, default, 0);
        }

        if (Find(long.Parse(number, CultureInfo.InvariantCulture)) is not OpenFile file)
        {
            return Open(name, default, 0);
        }

        return Disk.HasDirectWrites
            ? Kernel.Current.Descriptors.Add(new OpenFile(Disk, file.Node, syncsWrites: (flags & DataSync) != 0))
            : Result(Errno.Invalid);
    }

    /// <summary>
    /// Reports these calls as not implemented. Wetware has a fallback for each of them, because old kernels do not have them.
    /// </summary>
    [Hook("libc.syscall", "Link")]
    public static long NotImplemented() => Result(Errno.NotImplemented);

    /// <summary>Makes the files of WebAssembly programs take the portable route, which leads to the simulated disk.</summary>
    [Hook("LinuxFiles::get_IsAvailable()")]
    public static long HasLinuxFiles() => 0;

    [Hook("OpenDir")]
    public static long OpenFolder(byte* name)
    {
        if (PathOf(name) is { } path)
        {
            var content = OsProcess.Current.Content;
            foreach (var entry in content.List(Path.GetRelativePath(FileSystem.MountPoint, path)))
            {
                Disk.Deploy(Path.Combine(path, entry), content);
            }
        }

        return Open(name, default, 0) is var result && result == -1 ? 0 : result;
    }

    [Hook("Stat", "LStat")]
    public static long Status(byte* name, long* status) => With(name, node => FileStatus.Write(status, node));

    [Hook("libc.statx")]
    public static long ExtendedStatus(int descriptor, byte* name, int _1, int _2, long* status)
    {
        if (Find(descriptor) is not OpenFile file)
        {
            return *name == 0 ? Hook.Real : With(name, Describe);
        }

        Describe(file.Node);
        return 0;

        void Describe(FileNode node)
        {
            // stx_mask with STATX_BTIME, stx_nlink, stx_ino and stx_btime. No number of a file is used twice, so it serves as its birth time.
            status[0] = 0x800;
            status[2] = node.IsDeleted ? 0 : 1;
            status[4] = node.Number;
            status[10] = node.Number;
            status[11] = 0;
        }
    }

    [Hook("Access")]
    public static long Access(byte* name) => With(name, static _ => { });

    [Hook("ChMod")]
    public static long SetPermissions(byte* name, int permissions) =>
        PathOf(name) is null ? Refuse(name) : With(name, node => node.Permissions = permissions);

    [Hook("UTimensat")]
    public static long SetTimes(byte* name, long* times) =>
        PathOf(name) is null ? Refuse(name) : With(name, node => node.Modified = TimeSpan.FromSeconds(times[2]));

    [Hook("ReadLink")]
    public static long ReadLink(byte* name) =>
        PathOf(name) is { } path ? Result(Disk.Find(path) is null ? Errno.NoEntry : Errno.Invalid) : Hook.Real;

    [Hook("MkDir")]
    public static long CreateFolder(byte* name, int permissions) =>
        PathOf(name) is { } path ? Result(Disk.Create(path, isFolder: true, permissions & ~Umask))
        : Path.Exists(ReadText(name)) ? Result(Errno.Exists)
        : Refuse(name);

    [Hook("MkdTemp")]
    public static long CreateTemporaryFolder(byte* template) =>
        CreateFolder(Randomize(template, 0), PrivateFolder) == 0 ? (long)template : 0;

    [Hook("MksTemps")]
    public static long CreateTemporaryFile(byte* template, int suffixLength) =>
        Open(Randomize(template, suffixLength), OpenFlags.Create, PrivateFile);

    [Hook("RmDir")]
    public static long DeleteFolder(byte* name) => PathOf(name) is { } path ? Result(Disk.Delete(path, isFolder: true)) : Refuse(name);

    [Hook("Unlink")]
    public static long Delete(byte* name) => PathOf(name) is { } path ? Result(Disk.Delete(path, isFolder: false)) : Refuse(name);

    [Hook("Rename")]
    public static long Rename(byte* from, byte* to) =>
        PathOf(from) is not { } source ? Refuse(from) : Result(PathOf(to) is { } target ? Disk.Rename(source, target) : Errno.CrossDevice);

    [Hook("GetSpaceInfoForMountPoint")]
    public static long Space(byte* _, long* availableFreeAndTotal)
    {
        availableFreeAndTotal[0] = availableFreeAndTotal[1] = Disk.FreeBytes;
        availableFreeAndTotal[2] = Disk.Capacity;
        return 0;
    }

    /// <summary>The path on the simulated disk; null if the name refers to a real file.</summary>
    private static string? PathOf(byte* name)
    {
        var path = Path.GetFullPath(ReadText(name), FileSystem.MountPoint);
        if (!FileSystem.Contains(path))
        {
            return path == "/proc/sys/kernel/hostname" ? FileSystem.HostNameFile : null;
        }

        Disk.Deploy(path, OsProcess.Current.Content);
        return path;
    }

    private static long With(byte* name, Action<FileNode> use)
    {
        if (PathOf(name) is not { } path)
        {
            return Hook.Real;
        }

        if (Disk.Find(path) is not { } node)
        {
            return Result(Errno.NoEntry);
        }

        use(node);
        return 0;
    }

    private static byte* Randomize(byte* template, int suffixLength)
    {
        var end = MemoryMarshal.CreateReadOnlySpanFromNullTerminated(template).Length - suffixLength;
        for (var at = end - "XXXXXX".Length; at < end; at++)
        {
            template[at] = (byte)Kernel.Current.Entropy.Between('a', 'z');
        }

        return template;
    }

    private static long Refuse(byte* name)
    {
        Kernel.Current.Escape($"it tried to change the real file {ReadText(name)}; use a relative path or the temporary folder");
        return Result(Errno.ReadOnly);
    }

    /// <summary>The platform-independent flags that the .NET runtime passes to its native <c>Open</c>.</summary>
    [Flags]
    internal enum OpenFlags
    {
        WriteOnly = 1,
        ReadWrite = 2,
        Write = WriteOnly | ReadWrite,
        Create = 32,
        Exclusive = 64,
        Truncate = 128,
        Sync = 256,
    }
}
