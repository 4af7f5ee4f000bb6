namespace Wetware.Protocol;

/// <summary>How a replica's state compares with those of the other members, at equal log indexes.</summary>
public enum DigestState
{
    /// <summary>No member is known to have another state.</summary>
    Agreed = 0,

    /// <summary>Some members have another state, but a majority of the voters has this replica's state.</summary>
    OthersDiffer = 1,

    /// <summary>The states differ, and no state is known to be shared by a majority of the voters.</summary>
    Disputed = 2,

    /// <summary>A majority of the voters has another state. This replica serves nothing.</summary>
    Diverged = 3,
}
