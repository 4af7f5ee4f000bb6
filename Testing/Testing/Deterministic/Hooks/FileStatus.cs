using Wetware.Testing.Deterministic.Os;

namespace Wetware.Testing.Deterministic.Hooks;

/// <summary>
/// Fills in the .NET runtime's native <c>FileStatus</c> struct, which is its form of <c>stat</c>. Positions in it count 64-bit words.
/// </summary>
internal static unsafe class FileStatus
{
    private const int Words = 15;
    private const int FlagsAndMode = 0;
    private const int Size = 2;
    private const int ModifiedSeconds = 5;
    private const int ModifiedNanoseconds = 6;
    private const int Inode = 13;
    private const int FlagsAndLinks = 14;
    private const int FolderMode = 0x4000;
    private const int FileMode = 0x8000;

    public static void Write(long* status, FileNode node)
    {
        new Span<long>(status, Words).Clear();
        status[FlagsAndMode] = (long)((node.Content is null ? FolderMode : FileMode) | node.Permissions) << 32;
        status[Size] = node.Content?.Length ?? 0;
        status[ModifiedSeconds] = node.Modified.Ticks / TimeSpan.TicksPerSecond;
        status[ModifiedNanoseconds] = node.Modified.Ticks % TimeSpan.TicksPerSecond * TimeSpan.NanosecondsPerTick;
        status[Inode] = node.Number;
        status[FlagsAndLinks] = (node.IsDeleted ? 0L : 1L) << 32;
    }
}
