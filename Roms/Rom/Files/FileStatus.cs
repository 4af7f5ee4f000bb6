using System.Runtime.InteropServices;

namespace Wetware.Rom.Files;

/// <summary>WASI's <c>filestat</c>.</summary>
[StructLayout(LayoutKind.Sequential)]
internal unsafe struct FileStatus
{
    private const long NanosecondsPerSecond = 1_000_000_000;
    private const int StatBytes = 96;
    private const int BlockBytes = 4096;

    private const byte WasiFolder = 3;

    // POSIX's kinds of files, as in the field d_type of a folder's entry.
    private const byte CharacterDevice = 2;
    private const byte Folder = 4;
    private const byte BlockDevice = 6;
    private const byte RegularFile = 8;
    private const byte SymbolicLink = 10;
    private const byte Socket = 12;

    public long Device;
    public long Inode;
    public byte Type;
    public long Links;
    public long Size;
    public long Accessed;
    public long Modified;
    public long Changed;

    public static FileStatus OfFolder => new() { Type = WasiFolder, Links = 1 };

    public readonly bool IsFolder => Type == WasiFolder;

    public static byte PosixKind(byte wasiType) =>
        wasiType switch
        {
            1 => BlockDevice,
            2 => CharacterDevice,
            WasiFolder => Folder,
            4 => RegularFile,
            5 or 6 => Socket,
            7 => SymbolicLink,
            _ => 0,
        };

    /// <summary>
    /// Writes the C library's <c>struct stat</c>. WASI has no owners and permissions, so the mode forbids nothing. The host checks each
    /// access.
    /// </summary>
    public readonly void WriteStat(byte* stat)
    {
        new Span<byte>(stat, StatBytes).Clear();
        *(int*)stat = (int)Device;
        *(int*)(stat + 4) = (PosixKind(Type) << 12) | (IsFolder ? 0b111_111_111 : 0b110_110_110);
        *(int*)(stat + 8) = (int)Links;
        *(long*)(stat + 24) = Size;
        *(int*)(stat + 32) = BlockBytes;
        WriteTime(stat + 40, Accessed);
        WriteTime(stat + 56, Modified);
        WriteTime(stat + 72, Changed);
        *(long*)(stat + 88) = Inode;
    }

    /// <summary>Reads the C library's <c>struct timespec</c>, in nanoseconds.</summary>
    public static long ReadTime(byte* time) => (*(long*)time * NanosecondsPerSecond) + *(int*)(time + 8);

    private static void WriteTime(byte* time, long nanoseconds)
    {
        *(long*)time = nanoseconds / NanosecondsPerSecond;
        *(int*)(time + 8) = (int)(nanoseconds % NanosecondsPerSecond);
    }
}
