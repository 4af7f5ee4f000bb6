using System.Net.Sockets;
using System.Reflection;
using Wetware.Linearizability.Races;
using Wetware.Linearizability.Weaving;

namespace Wetware.Testing.Deterministic.Runs;

/// <summary>
/// Restores the static fields of the user's own assemblies between the runs of one worker (the child process that runs simulations). If
/// some state cannot be restored in place, the next run needs a new worker.
/// </summary>
internal sealed class ApplicationStatics
{
    /// <summary>
    /// The tracked static fields. Every assembly counts as the user's here, because only the user's assemblies report their static
    /// constructors.
    /// </summary>
    public StaticFields Fields { get; } = new(static _ => true, IsRestored);

    /// <summary>
    /// Resets the fields to their initial state; call it between runs. Returns false if some state of the last run remains, such as the
    /// connections of a client.
    /// </summary>
    public bool TryRestore()
    {
        Fields.Restore(static _ => false);
        return Fields.Kept.Count == 0 && !Fields.Objects.Any(static one => one is HttpMessageInvoker or HttpMessageHandler or Socket);
    }

    private static bool IsRestored(Assembly assembly) =>
        !ThreadSafety.IsBaseLibrary(assembly) && assembly != typeof(Worker).Assembly && !Sandbox.IsTestTool(assembly.GetName().Name!);
}
