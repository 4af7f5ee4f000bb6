namespace Wetware.Linearizability;

/// <summary>What a client knows about its call.</summary>
public enum CallOutcome
{
    /// <summary>It took effect once, between its invocation and its return, and its output is known.</summary>
    Known,

    /// <summary>It certainly took no effect. The checker ignores it.</summary>
    Failed,

    /// <summary>It may take effect at any time after its invocation, or never. A timeout is an example.</summary>
    Unknown,
}
