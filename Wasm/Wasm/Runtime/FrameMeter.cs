using Wetware.Core;
using Wetware.Core.Threading;

namespace Wetware.Wasm.Runtime;

/// <summary>
/// Measures the stack frame of a large function, whose estimate can be a thousand times too high. It calls the function on a thread with
/// enough stack for the estimate, with the stop flag already set. The function then records the depth of the stack, and returns before its
/// first instruction. Large functions are excluded from tiered compilation, so the frame stays as measured.
/// </summary>
internal static unsafe class FrameMeter
{
    // Extra stack for the JIT, which compiles the function on the measuring thread.
    private const int SpareBytes = 8 << 20;

    public static int Bytes(ref int known, nint entry, int estimate) => known != 0 ? known : known = Measure(entry, estimate);

    private static int Measure(nint entry, int estimate)
    {
        var bytes = estimate;
        var thread = Guard.Unowned.CreateThread("frame meter", () => bytes = Enter(entry) ?? estimate, (2 * estimate) + SpareBytes);
        thread.Start();
        thread.Join();
        Invariant.Check(bytes > 0);
        return bytes;
    }

    /// <summary>
    /// Calls the function, and returns the size of its frame. Null if the JIT refuses the function; the real call then reports that on the
    /// guest's thread.
    /// </summary>
    private static int? Enter(nint entry)
    {
        byte here;
        var context = new InstanceContext { Interrupt = 1 };
        try
        {
            ((delegate* <InstanceContext, void>)entry)(context);
            return (int)((nuint)(&here) - context.StoppedAt);
        }
        catch (Exception refused) when (refused is InvalidProgramException or OutOfMemoryException)
        {
            return null;
        }
    }
}
