using System.Reflection;
using Wetware.Linearizability.Barriers;
using Wetware.Linearizability.Scheduling;

namespace Wetware.Linearizability.Hooks;

/// <summary>
/// Probes (calls that are inserted into rewritten code) that tell the <see cref="BarrierDetector"/> which memory the next step accesses.
/// </summary>
internal static class BarrierProbes
{
    public static int LayoutOf<T>()
        where T : allows ref struct => Layouts<T>.Code;

    public static void Member(object holder, ref byte address, int layout) =>
        BarrierDetector.Current?.Aim(Location.Of(holder, ref address), new(layout));

    public static void Static(RuntimeFieldHandle field, int layout) =>
        BarrierDetector.Current?.Aim(Location.OfStatic(FieldInfo.GetFieldFromHandle(field)), new(layout));

    public static void Indirect(ref byte address, int layout) => BarrierDetector.Current?.Aim(ref address, new(layout));

    /// <summary>Follows each load whose target a probe has named.</summary>
    public static void Loaded() => ControlledThread.Current?.Scheduler.Memory?.OnRead();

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

    private static class Layouts<T>
        where T : allows ref struct
    {
        public static readonly int Code = Layout.Of<T>().Code;
    }
}
