using System.Globalization;
using System.Runtime.InteropServices;

namespace Wetware.Host.Services.Processes;

/// <summary>The thread of a program, as Linux sees it. On other systems, nothing is known about it.</summary>
internal sealed unsafe partial class ProgramThread
{
    // Longer than the slice of ordinary threads, which is at most 3 ms.
    private const ulong SliceNanoseconds = 5_000_000;
    private const ulong ResetOnFork = 1;
    private const int AttributeBytes = 48;
    private const int MillisecondsPerTick = 10;

    private readonly string _stat;

    private ProgramThread(string stat) => _stat = stat;

    /// <summary>The pages that it has touched for the first time, and its processor time. Zero when it has ended.</summary>
    public (long PageFaults, TimeSpan ProcessorTime) Usage
    {
        get
        {
            try
            {
                // The fields after the name, from the third on; see proc_pid_stat(5).
                var fields = File.ReadAllText(_stat).Split(") ")[^1].Split(' ');
                return (Field(10), TimeSpan.FromMilliseconds((Field(14) + Field(15)) * MillisecondsPerTick));

                long Field(int number) => long.Parse(fields[number - 3], CultureInfo.InvariantCulture);
            }
            catch (IOException)
            {
                return default;
            }
        }
    }

    /// <summary>
    /// Makes the current thread one of a program. From Linux 6.12 on, the node's threads then preempt it, because its slice is longer.
    /// Its nice value stays, because the threads of the pool that it starts would inherit a higher one for good.
    /// </summary>
    public static ProgramThread? Enter()
    {
        if (!OperatingSystem.IsLinux() || new FileInfo("/proc/thread-self").LinkTarget is not { } self)
        {
            return null;
        }

        // The number of sched_setattr. That of sched_getattr follows it.
        var set = RuntimeInformation.ProcessArchitecture switch
        {
            Architecture.X64 => 314,
            Architecture.Arm64 => 274,
            _ => 0,
        };
        var attributes = stackalloc ulong[AttributeBytes / sizeof(ulong)];
        if (set != 0 && SystemCall(set + 1, 0, attributes, AttributeBytes, 0) == 0)
        {
            (attributes[1], attributes[3]) = (ResetOnFork, SliceNanoseconds);
            _ = SystemCall(set, 0, attributes, 0, 0);
        }

        return new ProgramThread($"/proc/{self}/stat");
    }

    [LibraryImport("libc", EntryPoint = "syscall")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial nint SystemCall(nint number, nint thread, ulong* attributes, nint third, nint fourth);
}
