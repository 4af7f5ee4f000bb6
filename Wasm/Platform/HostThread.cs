using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Wetware.Wasm.Platform;

/// <summary>Facts about the current thread that the base library does not offer.</summary>
internal static unsafe partial class HostThread
{
    private const int ThreadClockLinux = 3;
    private const int ThreadClockMac = 16;
    private const int DontNeed = 4;

    /// <summary>How long the thread has used a processor. On Windows, this is the wall clock.</summary>
    public static TimeSpan ProcessorTime
    {
        get
        {
            var time = stackalloc nint[2];
            return !OperatingSystem.IsWindows() && ClockTime(OperatingSystem.IsMacOS() ? ThreadClockMac : ThreadClockLinux, time) == 0
                ? new TimeSpan((time[0] * TimeSpan.TicksPerSecond) + (time[1] / TimeSpan.NanosecondsPerTick))
                : Stopwatch.GetElapsedTime(0);
        }
    }

    /// <summary>Lowers the priority for good, also of the threads that this one starts. Outside Linux, it affects the process.</summary>
    public static void LowerPriority(int niceness)
    {
        if (OperatingSystem.IsWindows())
        {
            using var self = Process.GetCurrentProcess();
            self.PriorityClass = ProcessPriorityClass.BelowNormal;
            return;
        }

        _ = Nice(niceness);
    }

    /// <summary>On Linux, releases whole pages whose content is no longer needed.</summary>
    public static void Discard(nuint address, nuint bytes) => _ = OperatingSystem.IsLinux() && Advise(address, bytes, DontNeed) == 0;

    [LibraryImport("libc", EntryPoint = "madvise")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Advise(nuint address, nuint bytes, int advice);

    [LibraryImport("libc", EntryPoint = "nice")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Nice(int increment);

    [LibraryImport("libc", EntryPoint = "clock_gettime")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int ClockTime(int clock, nint* time);
}
