using Wetware.Core;
using Wetware.Core.Threading;

namespace Wetware.Wasm.Runtime;

/// <summary>
/// Measures the frame of a large function, whose estimate can be a thousand times too high. It enters the function on a thread with
/// room for the estimate, as a stopped guest. The function returns before its first instruction, and notes the depth of the stack.
/// The JIT compiles a guest's function only once, so the frame stays as measured.
/// </summary>
internal static unsafe class FrameMeter
{
    // For the JIT, which compiles the function on that thread.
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

    /// <summary>Null if the JIT refuses the function. The real call then reports that on the guest's thread.</summary>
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
