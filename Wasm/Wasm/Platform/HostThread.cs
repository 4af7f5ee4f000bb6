using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Wetware.Wasm.Platform;

/// <summary>Facts about the current thread that the base library does not offer.</summary>
internal static unsafe partial class HostThread
{
    private const int ThreadClockLinux = 3;
    private const int ThreadClockMac = 16;
    private const int DontNeed = 4;
    private const int CurrentThreadWindows = -2;

    /// <summary>
    /// The processor time that the calling thread has used. If the system does not report it, this is the time of a monotonic clock.
    /// </summary>
    public static TimeSpan ProcessorTime
    {
        get
        {
            if (OperatingSystem.IsWindows() && GetThreadTimes(CurrentThreadWindows, out _, out _, out var kernel, out var user) != 0)
            {
                return new TimeSpan(kernel + user);
            }

            var time = stackalloc nint[2];
            return !OperatingSystem.IsWindows() && ClockTime(OperatingSystem.IsMacOS() ? ThreadClockMac : ThreadClockLinux, time) == 0
                ? new TimeSpan((time[0] * TimeSpan.TicksPerSecond) + (time[1] / TimeSpan.NanosecondsPerTick))
                : Stopwatch.GetElapsedTime(0);
        }
    }

    /// <summary>
    /// Permanently lowers the priority of this thread and of the threads that it starts. Outside Linux, it affects the whole process.
    /// </summary>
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

    /// <inheritdoc cref="GuestThread.GrowFutexTable"/>
    public static void GrowFutexTable()
    {
        const int FutexHash = 78,
            SetSlots = 1,
            GetSlots = 2,
            Slots = 8192;
        _ =
            OperatingSystem.IsLinux()
            && Control(FutexHash, GetSlots, 0, 0, 0) is > 0 and < Slots
            && Control(FutexHash, SetSlots, Slots, 0, 0) == 0;
    }

    [LibraryImport("kernel32")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static partial int GetThreadTimes(nint thread, out long created, out long ended, out long kernel, out long user);

    [LibraryImport("libc", EntryPoint = "prctl")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Control(int option, nint operation, nint value, nint flags, nint unused);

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
