using System.Runtime.CompilerServices;
using Wetware.Linearizability.Barriers;
using Wetware.Linearizability.Scheduling;

namespace Wetware.Linearizability.Hooks;

/// <summary>
/// Probes (calls that are inserted into rewritten code) that tell the <see cref="BarrierDetector"/> which memory the next step accesses.
/// </summary>
internal static class BarrierProbes
{
    public static int SizeOf<T>()
        where T : allows ref struct =>
        RuntimeHelpers.IsReferenceOrContainsReferences<T>() ? BarrierDetector.OfReference : Unsafe.SizeOf<T>();

    public static void Member(object holder, ref byte address, int bytes) =>
        BarrierDetector.Current?.Aim(Location.Of(holder, ref address), bytes);

    public static void Static(string name, int bytes) => BarrierDetector.Current?.Aim(new Location(name, 0), bytes);

    public static void Indirect(ref byte address, int bytes) => BarrierDetector.Current?.Aim(ref address, bytes);

    public static void Holder(object? holder)
    {
        if (holder is not null)
        {
            BarrierDetector.Current?.Hold(holder);
        }
    }

    /// <summary>An await continues. That can be on the thread which has completed its task, and has had no other reason to synchronize.</summary>
    public static void Resume() => BarrierDetector.Current?.OnSynchronized(ControlledThread.Current!);

    /// <summary>A handler of a method with runtime async begins. If an await has thrown, that is where it continues.</summary>
    public static void ResumeIf(bool wasAwaiting)
    {
        if (wasAwaiting)
        {
            Resume();
        }
    }
}
