using System.Runtime.CompilerServices;
using Wetware.Linearizability.Scheduling;

namespace Wetware.Testing.Deterministic.Os;

/// <summary>What the hooks know about the runtime's objects in one run.</summary>
internal sealed class RuntimeState
{
    /// <summary>The process that an async method belongs to, whichever thread completes what it awaits.</summary>
    public AsyncLocal<OsProcess?> Owner { get; } = new();

    public Dictionary<Thread, ControlledThread> Threads { get; } = [];

    public Dictionary<object, VirtualTimer> Timers { get; } = [];

    /// <summary>For each thread that waits for a pulse or a signal, the monitor or the handle. Waking the thread empties its box.</summary>
    public List<StrongBox<object?>> Waiters { get; } = [];

    /// <summary>How many objects of each type have been given a hash code.</summary>
    public Dictionary<nint, int> Hashed { get; set; } = [];

    /// <summary>
    /// The targets of weak references. They are kept alive for the run, because the time of a garbage collection is not repeatable.
    /// </summary>
    public List<object?> WeakTargets { get; } = [];

    public FailedAssertions Assertions { get; } = new();

    public HttpTraffic Http { get; } = new();

    public Leases Leases { get; } = new();

    public DiscardedTasks Discarded { get; } = new();

    /// <summary>The types of the unhandled exceptions of each web application.</summary>
    public HashSet<(string Host, string Type)> FailedRequests { get; } = [];

    /// <summary>The native libraries that the run has called, which bypass the simulation and see the real host.</summary>
    public SortedSet<string> NativeLibraries { get; } = [with(StringComparer.Ordinal)];
}
