using System.Globalization;
using System.Runtime.InteropServices;

namespace Wetware.Host.Services.Processes;

/// <summary>
/// Reads and sets how Linux schedules the threads of this process and of its children. A call for a thread that has ended has no effect.
/// </summary>
internal static unsafe partial class LinuxThreads
{
    // The time slice of a program's thread. It is longer than that of ordinary threads, which is at most 3 ms.
    private const ulong SliceNanoseconds = 3_100_000;
    private const ulong ResetOnFork = 1;
    private const int AttributeBytes = 48;
    private const int MaskBytes = 128;

    /// <summary>The kernel's id of the current thread; 0 unless the system is Linux on x64 or Arm64.</summary>
    public static int Current =>
        !OperatingSystem.IsLinux() || RuntimeInformation.ProcessArchitecture is not (Architecture.X64 or Architecture.Arm64)
            ? 0
            : (int)SystemCall(IsX64 ? 186 : 178, 0, null, 0, 0);

    private static bool IsX64 => RuntimeInformation.ProcessArchitecture == Architecture.X64;

    /// <summary>The ids of all threads of a process; none if it has ended, or if no file descriptor is left to read /proc.</summary>
    public static HashSet<int> List(int process)
    {
        try
        {
            return
            [
                .. Directory.EnumerateFileSystemEntries($"/proc/{process}/task").Select(static path => (int)Number(Path.GetFileName(path))),
            ];
        }
        catch (Exception ended) when (ended is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    /// <summary>Whether a thread runs or waits for a processor, and its number of minor page faults.</summary>
    public static (bool IsRunnable, long PageFaults) Status(int thread)
    {
        try
        {
            // Split the fields that follow the thread's name. The first is the state, and the eighth is the count of minor faults; see
            // proc_pid_stat(5).
            return File.ReadAllText($"/proc/{thread}/task/{thread}/stat").Split(") ")[^1].Split(' ', 9) is { Length: 9 } fields
                ? (fields[0] == "R", Number(fields[7]))
                : default;
        }
        catch (Exception ended) when (ended is IOException or UnauthorizedAccessException)
        {
            return default;
        }
    }

    /// <summary>The resident memory of a process in bytes, without the files that it maps; 0 if it has ended.</summary>
    public static long PrivateBytes(int process)
    {
        try
        {
            return File.ReadAllText($"/proc/{process}/statm").Split(' ') is [_, var resident, var shared, ..]
                ? (Number(resident) - Number(shared)) * Environment.SystemPageSize
                : 0;
        }
        catch (Exception ended) when (ended is IOException or UnauthorizedAccessException)
        {
            return 0;
        }
    }

    public static TimeSpan ProcessorTime(int id, bool isProcess = false)
    {
        // Compute the id of the CPU-time clock as clock_getcpuclockid(3) and pthread_getcpuclockid(3) do.
        var time = stackalloc long[2];
        return ClockTime((~id << 3) | (isProcess ? 2 : 6), time) == 0
            ? new TimeSpan((time[0] * TimeSpan.TicksPerSecond) + (time[1] / TimeSpan.NanosecondsPerTick))
            : default;
    }

    public static int[] Processors(int thread)
    {
        var mask = new byte[MaskBytes];
        _ = GetAffinity(thread, MaskBytes, mask);
        return [.. Enumerable.Range(0, 8 * MaskBytes).Where(processor => (mask[processor / 8] & (1 << (processor % 8))) != 0)];
    }

    public static void Confine(int thread, ReadOnlySpan<int> processors)
    {
        Span<byte> mask = stackalloc byte[MaskBytes];
        mask.Clear();
        foreach (var processor in processors)
        {
            mask[processor / 8] |= (byte)(1 << (processor % 8));
        }

        _ = SetAffinity(thread, MaskBytes, mask);
    }

    /// <summary>
    /// Gives the current thread a longer time slice. From Linux 6.12 on, threads with a shorter slice then preempt it when they wake.
    /// </summary>
    public static void LengthenSlice()
    {
        // The number of the system call sched_setattr. That of sched_getattr is one higher.
        var set = IsX64 ? 314 : 274;
        var attributes = stackalloc ulong[AttributeBytes / sizeof(ulong)];
        if (SystemCall(set + 1, 0, attributes, AttributeBytes, 0) == 0)
        {
            (attributes[1], attributes[3]) = (ResetOnFork, SliceNanoseconds);
            _ = SystemCall(set, 0, attributes, 0, 0);
        }
    }

    private static long Number(string text) => long.Parse(text, CultureInfo.InvariantCulture);

    [LibraryImport("libc", EntryPoint = "syscall")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial nint SystemCall(nint number, nint thread, ulong* attributes, nint third, nint fourth);

    [LibraryImport("libc", EntryPoint = "clock_gettime")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int ClockTime(int clock, long* time);

    [LibraryImport("libc", EntryPoint = "sched_getaffinity")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int GetAffinity(int thread, nint bytes, Span<byte> mask);

    [LibraryImport("libc", EntryPoint = "sched_setaffinity")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int SetAffinity(int thread, nint bytes, ReadOnlySpan<byte> mask);
}
