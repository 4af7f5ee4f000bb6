using Wetware.Core;

namespace Wetware.Host.Services.Processes;

/// <summary>
/// Stops programs by what the system says that they use, so it works for every engine. Like the killer of Linux, it chooses the largest
/// programs when memory runs out. One thread at a time uses it.
/// </summary>
internal sealed class Quotas(ProcessOptions options)
{
    // What the process used without programs.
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
