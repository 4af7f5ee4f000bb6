using System.Reflection;
using System.Runtime.CompilerServices;
using Wetware.Architecture.Tests.Code;

namespace Wetware.Architecture.Tests;

/// <summary>
/// The library shares its process with an application. So it has no state outside its objects, and leaves the process's settings and
/// garbage collector alone.
/// </summary>
public class StaticStateTests
{
    /// <summary>The types that may have static state, grouped by the reason.</summary>
    private static readonly Dictionary<string, string[]> Allowed = new(StringComparer.Ordinal)
    {
        ["pools of unused buffers, objects and compiler processes"] =
        [
            "ByteArrays",
            "CompilerProcess",
            "Continuations",
            "Frame",
            "FramedMessage",
            "HeapRoom",
            "IncomingCall",
            "OutgoingCall",
            "PageBuffers",
            "Pool",
            "OperationList",
            "RpcMessage",
            "SmallArrays",
            "StreamWaiter",
        ],
        ["a counter of which only the order of two values matters"] = ["CallSource"],
        ["caches and tables that are the same for all users"] =
        [
            "DelegateShape",
            "EngineSettings",
            "ExportStub",
            "HostFunction",
            "HostThunk",
            "HtmlText",
            "MethodNames",
            "PublicSuffixes",
            "SpanErrors",
            "StubAssembly",
            "WetwareOptions",
            "WovenImage",
        ],
        ["diagnostics of the process"] = ["Gauges", "Guard", "LeakDetector"],
        ["what has no owner, because no node or client uses it"] = ["GuestStacks", "ReceiveThreads"],
        ["a limit that the system sets for the process"] = ["MappingBudget"],
        ["what flows with one call of a handler"] = ["HandlerAllowance"],
    };

    [Fact]
    public void Only_the_listed_types_have_mutable_static_state()
    {
        var found = (
            from type in CodeGraph.Instance.Types
            where !type.Name.StartsWith('<')
            from field in type.GetFields(BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly)
            where IsMutable(field)
            select CodeGraph.Outermost(type).Name.Split('`')[0]
        ).ToHashSet(StringComparer.Ordinal);
        found.SymmetricExceptWith(Allowed.Values.SelectMany(static names => names));
        Assert.True(found.Count == 0, $"New static state, or listed without any: {string.Join(' ', found.Order(StringComparer.Ordinal))}");
    }

    [Fact]
    public void Only_the_optional_trimming_forces_a_collection_and_nothing_changes_the_process()
    {
        var users =
            from method in CodeGraph.Instance.Methods
            where CodeGraph.Instance.UsesOf(method).Any(ChangesProcess)
            select CodeGraph.Outermost(method.DeclaringType!).FullName;

        // The worker of the cluster simulator has a process of its own. LargeArrays collects only at the heap limit.
        Assert.Equal(
            [
                "Wetware.Core.LargeArrays",
                "Wetware.Host.Platform.Loops.Heap",
                "Wetware.Testing.Deterministic.Runs.Isolation",
                "Wetware.Testing.Deterministic.Runs.Worker",
                "Wetware.Testing.Deterministic.Scenarios.RuntimeSwitches",
            ],
            users.Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)
        );
    }

    /// <summary>
    /// Whether a field is shared by all threads, and is either assignable or holds a lock, a pool or a concurrent collection.
    /// </summary>
    private static bool IsMutable(FieldInfo field) =>
        !field.IsLiteral
        && !field.IsDefined(typeof(ThreadStaticAttribute))
        && (!field.IsInitOnly || (!field.FieldType.IsValueType && IsShared(field.FieldType)));

    private static bool IsShared(Type type) =>
        type.Namespace is "System.Threading" or "System.Threading.Channels" or "System.Collections.Concurrent"
        || type == typeof(TaskScheduler)
        || type.Name
            is "ObjectPool`1"
                or "ArrayShelf[]"
                or "FairSemaphore`1"
                or "ChangeSignal"
                or "SharedMemoryQuota"
                or "ReceiveThreads"
                or "GuestStacks"
                or "HeapRoom"
                or "MappingBudget"
                or nameof(StrongBox<>) + "`1";

    private static bool ChangesProcess(MemberInfo member) =>
        (member.DeclaringType?.Name, member.Name)
            is
                ("GC", "Collect" or "TryStartNoGCRegion")
                or
                ("GCSettings", "set_LatencyMode" or "set_LargeObjectHeapCompactionMode")
                or
                ("ThreadPool", "SetMinThreads" or "SetMaxThreads")
                or
                ("AppContext", "SetSwitch" or "SetData")
                or
                ("Environment", "SetEnvironmentVariable" or "set_ExitCode" or "set_CurrentDirectory")
                or
                ("Encoding", "RegisterProvider");
}
