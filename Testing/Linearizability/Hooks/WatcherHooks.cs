using Wetware.Linearizability.Scheduling;

namespace Wetware.Linearizability.Hooks;

/// <summary>
/// Keeps a watcher of files from starting, because its thread would be outside the scheduler. The configuration of a .NET host starts one
/// by default.
/// </summary>
internal static class WatcherHooks
{
#pragma warning disable CA1707, IDE1006 // A hook has the name of what it replaces.
    [Replaces]
    public static void set_EnableRaisingEvents(FileSystemWatcher watcher, bool value)
#pragma warning restore CA1707, IDE1006
    {
        if (ControlledThread.Current is null)
        {
            watcher.EnableRaisingEvents = value;
        }
    }
}
