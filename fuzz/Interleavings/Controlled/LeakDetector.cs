using System.Diagnostics;

namespace Wetware.Rpc;

/// <summary>Takes the place of Rpc's detector. What an earlier schedule has left must not run during a later one.</summary>
internal static class LeakDetector
{
    public static Action<IDisposable, StackTrace?> Lost { get; } = static (_, _) => { };

    public static StackTrace? Origin() => null;
}
