namespace Wetware.Membership.Routing;

/// <summary>What a table did with an offered record.</summary>
internal enum UpsertResult
{
    /// <summary>The table already contains a record of the peer that is as new or newer. Nothing changed.</summary>
    Stale,

    /// <summary>The record was added. The peer was not in the table.</summary>
    Added,

    /// <summary>The record replaced an older one.</summary>
    Updated,

    /// <summary>The table is full and does not contain the peer. Nothing changed.</summary>
    Full,
}
