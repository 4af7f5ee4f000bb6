using System.Runtime.InteropServices;

namespace Wetware.Raft.Log.Files;

/// <summary>
/// Non-blocking file reads. Linux 5.12 and later serve them from the page cache or refuse them, so they never wait for a disk.
/// </summary>
internal static partial class CachedReads
{
    // The numbers of openat2 and preadv2; AT_FDCWD, O_CLOEXEC, RESOLVE_CACHED and RWF_NOWAIT.
    private const int OpenAt2 = 437;
    private const int ReadX64 = 327;
    private const int ReadArm64 = 286;
    private const int CurrentFolder = -100;
    private const int CloseOnExec = 0x80000;
    private const int ResolveCached = 0x20;
    private const int NoWait = 8;

    /// <summary>
    /// Reads a range of a file from the kernel's cache. Returns whether the destination was filled; if not, its content is undefined.
    /// </summary>
    public static unsafe bool TryRead(string path, long position, Span<byte> destination)
    {
        var architecture = RuntimeInformation.ProcessArchitecture;
        if (!OperatingSystem.IsLinux() || architecture is not (Architecture.X64 or Architecture.Arm64))
        {
            return false;
        }

        var how = stackalloc ulong[] { CloseOnExec, 0, ResolveCached };
        var descriptor = Open(OpenAt2, CurrentFolder, path, how, 3 * sizeof(ulong));
        if (descriptor < 0)
        {
            return false;
        }

        fixed (byte* start = destination)
        {
            var vector = stackalloc nint[] { (nint)start, destination.Length };
            var read = Read(architecture == Architecture.X64 ? ReadX64 : ReadArm64, descriptor, vector, 1, position, 0, NoWait);
            _ = Close((int)descriptor);
            return read == destination.Length;
        }
    }

    [LibraryImport("libc", EntryPoint = "syscall", StringMarshalling = StringMarshalling.Utf8)]
    private static unsafe partial long Open(long call, long folder, string path, ulong* how, long howBytes);

    [LibraryImport("libc", EntryPoint = "syscall")]
    private static unsafe partial long Read(long call, long descriptor, nint* vectors, long count, long low, long high, long flags);

    [LibraryImport("libc", EntryPoint = "close")]
    private static partial int Close(int descriptor);
}
