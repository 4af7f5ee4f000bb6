using System.Globalization;
using Wetware.Core;

namespace Wetware.Wasm.Platform;

/// <summary>
/// Counts the memory mappings of guests. Linux limits them for each process, and the .NET runtime ends the process if it cannot get one for
/// itself. So guests may use only four fifths of the limit. Safe for concurrent use.
/// </summary>
internal sealed class MappingBudget(long countMax)
{
    /// <summary>
    /// The number of mappings of a linear memory: one for its usable pages, and one each for the reserved addresses before and after them.
    /// </summary>
    public const int PerMemory = 3;

    /// <summary>The additional mappings of a memory with a copy-on-write image, which splits the memory's mapping.</summary>
    public const int PerImage = 2;

    /// <summary>
    /// The number of mappings of a thread: its stack and its guard page. <see cref="SignalStack"/> saves the mappings of separate signal
    /// stacks.
    /// </summary>
    public const int PerThread = 2;

    private const string Setting = "/proc/sys/vm/max_map_count";

    private long _count;

    public static MappingBudget Process { get; } =
        new(File.Exists(Setting) ? long.Parse(File.ReadAllText(Setting), CultureInfo.InvariantCulture) / 5 * 4 : long.MaxValue);

    /// <summary>The number of guests that fit, each with a thread and a memory with an image.</summary>
    public long GuestsWithImages => countMax / (PerThread + PerMemory + PerImage);

    /// <exception cref="LinkException">The budget is used up.</exception>
    public void Take(int count)
    {
        if (Add(count) > countMax)
        {
            Add(-count);
            throw new LinkException($"the guests of this process use all {countMax} memory mappings for them; raise vm.max_map_count");
        }
    }

    /// <summary>
    /// Adds mappings to the count without checking the limit, and returns the new total. A negative count releases mappings.
    /// </summary>
    public long Add(int count)
    {
        var now = Interlocked.Add(ref _count, count);
        Invariant.Check(now >= 0);
        return now;
    }
}
