using System.Runtime.InteropServices;
using Wetware.Linearizability.Scheduling;
using Wetware.Testing.Deterministic.Os;
using Wetware.Testing.Deterministic.Patching;
using static Wetware.Testing.Deterministic.Hooks.SystemCall;

namespace Wetware.Testing.Deterministic.Hooks;

/// <summary>
/// Hooks for what a simulated process can learn about itself. The garbage collector is hidden: it reports fixed numbers, and clears no weak
/// reference.
/// </summary>
internal static unsafe class ProcessHooks
{
    [Hook("Environment::get_ProcessId()")]
    public static long Id() => OsProcess.Current.Id;

    [Hook("GetHostName")]
    public static long HostName(byte* room, int length)
    {
        WriteText(OsProcess.Current.Computer.Name, room, length);
        return 0;
    }

    /// <summary>
    /// Makes <c>sem_init</c> fail. Wetware then falls back to an event of the base library, whose waits the scheduler controls.
    /// </summary>
    [Hook("libc.sem_init")]
    public static long RefuseSemaphore() => -1;

    [Hook("SpanHelpers::MemmoveNative(Byte&,Byte&,UIntPtr)", IsOptional = true)]
    public static void CountCopy(object? _, object? __, nint bytes) =>
        OsProcess.Current.Computer.Counts += new IoCounts(BytesCopied: bytes);

    [Hook("libc.getrlimit")]
    public static long Limit(int _, long* softAndHard)
    {
        softAndHard[0] = softAndHard[1] = long.MaxValue;
        return 0;
    }

    [Hook("GCMemoryInfo::get_TotalAvailableMemoryBytes()", "GCMemoryInfo::get_HighMemoryLoadThresholdBytes()")]
    public static long MemoryLimit() => 2L << 30;

    [Hook(
        "GC::GetTotalMemory(Boolean)",
        "GC::GetTotalAllocatedBytes(Boolean)",
        "Environment::get_WorkingSet()",
        "GCMemoryInfo::get_TotalCommittedBytes()",
        "GCMemoryInfo::get_HeapSizeBytes()",
        "GCMemoryInfo::get_MemoryLoadBytes()"
    )]
    public static long UsedMemory() => 64 << 20;

    [Hook(
        "Thread::GetCurrentProcessorId()",
        "GC::WaitForPendingFinalizers()",
        "GC::CollectionCount(Int32)",
        "Environment::get_CpuUsage()",
        "GCMemoryInfo::get_Index()",
        "GCMemoryInfo::get_FragmentedBytes()",
        "GCMemoryInfo::get_PromotedBytes()"
    )]
    public static long Nothing() => 0;

    [Hook("GCHandle::InternalAlloc(Object,GCHandleType)")]
    public static void KeepAlive(object? target, GCHandleType type)
    {
        if (type is GCHandleType.Weak or GCHandleType.WeakTrackResurrection)
        {
            Kernel.Current.Runtime.WeakTargets.Add(target);
        }
    }

    /// <summary>Fails the run on a failed <c>Debug.Assert</c>, which would otherwise end the simulator's child process.</summary>
    [Hook("DebugProvider::FailCore(*)")]
    public static long FailAssertion(string stack, string? message)
    {
        Kernel.Current.Scheduler.Fail(new DebugAssertException($"Debug.Assert has failed: {message}\n{stack}"));
        return 0;
    }

    [Hook(Hook.AnyImport, TakesName = true)]
    public static void NoteNativeCall(string name)
    {
        Kernel.Current.NativeCall = name;
        Kernel.Current.Runtime.NativeLibraries.Add(name[..Math.Max(0, name.LastIndexOf('.'))]);
    }

    [Hook(
        "ForkAndExecProcess",
        "INotifyInit",
        "GetNetworkInterfaces",
        "CreateNetworkChangeListenerSocket",
        "GetNameInfo",
        "Select",
        "SendFile",
        "Connectx",
        "SetIPv4MulticastOption",
        "SetIPv6MulticastOption",
        "ChDir",
        "SymLink",
        "Environment::Exit(Int32)",
        "PortableThreadPool::RegisterWaitHandle(RegisteredWaitHandle)",
        TakesName = true
    )]
    public static void Refuse(string name)
    {
        Kernel.Current.Escape($"it called {name}");
        Kernel.Current.Sleep(Timeout.Infinite);
    }
}
