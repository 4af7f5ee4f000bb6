namespace Wetware.Linearizability;

/// <summary>The kinds of <see cref="Gap"/>. Those that say so fail a test unless its options accept them; the others are only listed.</summary>
[Flags]
public enum GapKinds
{
    /// <summary>No gap.</summary>
    None = 0,

    /// <summary>
    /// A timer or a timeout was set, and fired in no run. It fails the test if many runs have set it, and it starts work: it has a
    /// callback, or your code continues after it.
    /// </summary>
    Timer = 1 << 0,

    /// <summary>A timeout expired because time jumped while threads could run, and its exception ended the run.</summary>
    EarlyTimeout = 1 << 1,

    /// <summary>The code of an assembly ran as single steps. It fails the test if the assembly has no file.</summary>
    Assembly = 1 << 2,

    /// <summary>
    /// Several threads used an object whose code is not rewritten, or the same elements of an array or a span. It fails the test if they
    /// do so at once and one of them writes, unless the object is a generated proxy.
    /// </summary>
    SharedObject = 1 << 3,

    /// <summary>
    /// A call of the file system or of native code ran as a single step. It fails the test if two threads use one native library at once,
    /// or one writes a file that another uses. In the cluster simulator, each call of a native library does.
    /// </summary>
    ExternalCall = 1 << 4,

    /// <summary>
    /// Static fields did not start anew in each run. It fails the test if it changes its own, and they are never restored, as with a
    /// cancelled token source. If it is accepted, none start anew. The cluster simulator never resets those of packages.
    /// </summary>
    StaticFields = 1 << 5,

    /// <summary>No run of a scenario had two threads at work at once. It fails the test if none had a second thread at all.</summary>
    SingleThread = 1 << 6,

    /// <summary>An assertion failed, and its exception was caught or lost. It fails the test.</summary>
    CaughtAssertion = 1 << 7,

    /// <summary>
    /// A run of the cluster simulator had faults, and none of them hit this host. It fails the test if the host is not spared, and its
    /// program ends before the faults in all runs.
    /// </summary>
    HostWithoutFault = 1 << 8,

    /// <summary>
    /// A task that your code has dropped threw or had not ended, or a request to a simulated web application threw. It fails the test if the
    /// exception of a task is that of a bug, such as a null reference.
    /// </summary>
    UnobservedWork = 1 << 9,
}
