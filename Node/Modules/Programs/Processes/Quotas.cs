using Wetware.Core;

namespace Wetware.Host.Services.Processes;

/// <summary>
/// Kills a program that exceeds its limit on processor time, and kills programs when all of them together exceed their limit on memory. It
/// uses the figures of the operating system, so it works for every engine. For memory, like the OOM killer of Linux, it chooses the largest
/// programs. Not safe for concurrent use.
/// </summary>
internal sealed class Quotas(ProcessOptions options)
{
    // The lowest native memory use of the process, in bytes, since programs began to run. Only the memory above this baseline is charged to
    // programs.
    private long? _baseline;

    /// <summary>The resident memory of the process outside the managed heap.</summary>
    private static long NativeBytes =>
        Environment.WorkingSet - Math.Max(GC.GetGCMemoryInfo().TotalCommittedBytes, GC.GetTotalMemory(forceFullCollection: false));

    public void Enforce(GuestProcess[] programs)
    {
        if (options.CpuTimeMax is { } time)
        {
            foreach (var program in programs.Where(program => program.Thread?.ProcessorTime > time))
            {
                program.Kill($"it used more than {time.TotalSeconds} s of processor time (processes-cpu-time-max)");
            }
        }

        var used = NativeBytes;
        _baseline = programs.Length == 0 ? null : Math.Min(_baseline ?? used, used);
        var allowed = options.TotalMemoryBytesMax > 0 ? options.TotalMemoryBytesMax : long.MaxValue / 2;
        used += programs.Sum(static program => program.Thread?.ChildBytes ?? 0);
        if (used - _baseline - allowed is > 0 and { } excess)
        {
            Invariant.Check(programs.Length > 0);
            var largest = programs.OrderByDescending(static program => (program.Thread?.TouchedBytes ?? 0, program.Began));
            foreach (var program in largest.Take((int)(excess / options.MemoryBytesMax) + 1))
            {
                program.Kill($"it was the largest when programs used more than {allowed >> 20} MiB (processes-total-memory-bytes-max)");
            }
        }
    }
}
