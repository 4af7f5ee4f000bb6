namespace Wetware.Linearizability;

/// <summary>The kinds of <see cref="Gap"/>. Those that say so fail a test unless its options accept them; the others are only listed.</summary>
[Flags]
public enum GapKinds
{
    /// <summary>No gap.</summary>
    None = 0,

    /// <summary>A timer or a timeout was set, and fired in no run.</summary>
    Timer = 1 << 0,

    /// <summary>A timeout expired because time jumped while threads could run, and its exception ended the run.</summary>
    EarlyTimeout = 1 << 1,

    /// <summary>The code of an assembly ran as single steps. It fails the test if the assembly has no file.</summary>
    Assembly = 1 << 2,

    /// <summary>Several threads used an object that the race detector cannot watch, such as an array that they passed to the base library.</summary>
    SharedObject = 1 << 3,

    /// <summary>A call of the file system or of native code ran as a single step.</summary>
    ExternalCall = 1 << 4,

    /// <summary>Static fields did not start anew in each run. If it is accepted, none do.</summary>
    StaticFields = 1 << 5,

    /// <summary>No run of a scenario had a second thread. It fails the test.</summary>
    SingleThread = 1 << 6,

    /// <summary>An assertion failed, and its exception was caught or lost. It fails the test.</summary>
    CaughtAssertion = 1 << 7,

    /// <summary>A run of the cluster simulator had faults, and none of them hit this host.</summary>
    HostWithoutFault = 1 << 8,
}
