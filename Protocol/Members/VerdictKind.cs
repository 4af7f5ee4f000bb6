namespace Wetware.Protocol.Members;

/// <summary>The kinds of results of an order: an operator's request to change the members of a Raft group.</summary>
internal enum VerdictKind
{
    /// <summary>The requested change is complete.</summary>
    Done,

    /// <summary>Something else must happen first. Repeat the order.</summary>
    Waits,

    /// <summary>The order cannot be carried out.</summary>
    Refused,
}
