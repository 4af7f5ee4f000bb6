using System.Diagnostics;
using Wetware.Core.Threading;

namespace Wetware.Rpc;

/// <summary>Releases and counts the capability references that were garbage-collected without having been disposed.</summary>
public static class LeakDetector
{
    private const string Switch = "Wetware.Rpc.LeakDetection";

    private static long s_found;

    /// <summary>
    /// Raised on the thread pool once for each leaked reference, with the stack trace of its creation if that was recorded. A handler must
    /// not throw.
    /// </summary>
    public static event Action<string>? Found;

    /// <summary>
    /// Whether each reference and call records the stack that creates it, while <see cref="Found"/> has a handler. That takes some
    /// microseconds. The runtime configuration switch <c>Wetware.Rpc.LeakDetection</c> turns it on.
    /// </summary>
    public static bool IsOn { get; } = AppContext.TryGetSwitch(Switch, out var isOn) && isOn;

    /// <summary>The number of leaked references since the process started.</summary>
    public static long Count => Volatile.Read(ref s_found);

    internal static StackTrace? Origin() => IsOn && Found is not null ? new StackTrace(skipFrames: 2, fNeedFileInfo: false) : null;

    /// <summary>
    /// Releases and reports a leaked reference on the thread pool. A release can send a message and dispose a server, and the finalizer
    /// thread must not wait for that.
    /// </summary>
    internal static void Lost(IDisposable reference, StackTrace? origin) => Guard.Unowned.Queue(lost => Release(lost, origin), reference);

    private static void Release(IDisposable reference, StackTrace? origin)
    {
        var report = origin?.ToString() ?? $"the runtime switch {Switch} shows where it was created";
        Interlocked.Increment(ref s_found);
        reference.Dispose();
        Found?.Invoke(report);
    }
}
