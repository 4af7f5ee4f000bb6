namespace Wetware.Protocol.Members;

/// <summary>The kinds of results of an order: an operator's request to change the members of a Raft group.</summary>
internal enum VerdictKind
{
    /// <summary>The members are as ordered.</summary>
    Done,

    /// <summary>Something else must happen first. Repeat the order.</summary>
    Waits,

    /// <summary>The order cannot be carried out.</summary>
    Refused,
}
