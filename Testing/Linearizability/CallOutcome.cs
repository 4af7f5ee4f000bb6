namespace Wetware.Linearizability;

/// <summary>What a client knows about its call.</summary>
public enum CallOutcome
{
    /// <summary>The call took effect once, between its invocation and its return, and its output is known.</summary>
    Known,

    /// <summary>The call certainly took no effect. The checker ignores it.</summary>
    Failed,

    /// <summary>The call may take effect at any time after its invocation, or never. A call that timed out is an example.</summary>
    Unknown,
}
