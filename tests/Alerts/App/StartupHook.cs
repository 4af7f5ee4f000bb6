using System.Collections;
using System.Reflection;
using System.Runtime.InteropServices;

/// <summary>
/// With DOTNET_STARTUP_HOOKS, SIGUSR1 changes the replicated state of a process's node outside its log, as a fault of the memory would. The
/// runtime looks for this name, without a namespace.
/// </summary>
internal static class StartupHook
{
    private const PosixSignal SigUsr1 = (PosixSignal)10;
    private const BindingFlags Any = BindingFlags.Instance | BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic;

    public static void Initialize() => GCHandle.Alloc(PosixSignalRegistration.Create(SigUsr1, Spoil));

    private static void Spoil(PosixSignalContext signal)
    {
        signal.Cancel = true;
        var gauges = Type.GetType("Wetware.Host.Startup.Telemetry.Gauges, Wetware.Runtime", throwOnError: true)!;
        var node = ((IEnumerable)gauges.GetField("s_nodes", Any)!.GetValue(null)!).Cast<object>().Single();
        var queues = "<node>P.Consensus.Queues.Current._state.Dirty".Split('.').Aggregate(node, Read);
        queues.GetType().GetProperty("HashSum", Any)!.SetValue(queues, (ulong)Read(queues, "HashSum") + 1);
    }

    private static object Read(object owner, string name) =>
        owner.GetType().GetField(name, Any)?.GetValue(owner)
        ?? owner.GetType().GetProperty(name, Any)?.GetValue(owner)
        ?? throw new MissingMemberException(owner.GetType().Name, name);
}
