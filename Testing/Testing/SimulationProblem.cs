namespace Wetware.Testing;

/// <summary>The kinds of bugs that the simulator tells apart.</summary>
public enum SimulationProblem
{
    /// <summary>The outputs do not fit the model, or their check is undecided.</summary>
    NotLinearizable,

    /// <summary>Two instances behave differently after the same log.</summary>
    NondeterministicApply,

    /// <summary>An instance that has loaded a snapshot behaves differently from the one that saved it, or saving or loading throws.</summary>
    IncompleteSnapshot,

    /// <summary>An instance that has answered queries behaves differently from one that has not.</summary>
    QueryChangesState,

    /// <summary>The machine or its invariant throws, or it rejects all commands or all queries.</summary>
    MachineFailed,

    /// <summary>The simulated cluster breaks one of its own guarantees, and no fault of the state machine under test explains it.</summary>
    ClusterFailed,

    /// <summary>
    /// Timers keep firing without any command: with no delay, every few milliseconds, or although the test requires them to stop.
    /// </summary>
    EndlessTimer,

    /// <summary>The machine behaves differently from a recorded earlier build, or has another snapshot format, at the same version.</summary>
    IncompatibleBuild,

    /// <summary>A scenario of the cluster simulator or one of its programs has thrown, or the simulator's process has died.</summary>
    ScenarioFailed,

    /// <summary>The scenario does not end, or the cluster does not become ready.</summary>
    Hang,

    /// <summary>Code uses something outside the simulation, such as a real socket or a native wait.</summary>
    Escape,
}
