namespace Wetware.Linearizability;

/// <summary>Whether a history is linearizable.</summary>
public enum Verdict
{
    /// <summary>The search reached its time or memory budget, or no call has a known outcome.</summary>
    Undecided,

    /// <summary>Some order of the operations fits both the model and the order in time.</summary>
    Linearizable,

    /// <summary>No such order exists.</summary>
    NotLinearizable,
}
