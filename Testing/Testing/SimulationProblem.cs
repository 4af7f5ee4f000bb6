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

    /// <summary>The machine or its invariant throws, or no call has a known output.</summary>
    MachineFailed,

    /// <summary>The cluster breaks one of its own guarantees, and the machine does not explain it.</summary>
    ClusterFailed,
}
