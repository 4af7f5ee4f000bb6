namespace Wetware.Raft.Log.Format;

/// <summary>How an entry record changes the group's log.</summary>
[Flags]
internal enum RecordFlags : ushort
{
    /// <summary>The record's entry becomes the last entry. The group's entries from its index on are removed.</summary>
    None = 0,

    /// <summary>
    /// The record is a new copy of the group's entry at its index, written to move or repair that entry. Later entries stay.
    /// </summary>
    Restates = 1,

    /// <summary>
    /// The record replaces an entry whose term was lost to damage. Later entries still count as acknowledged, but are marked as lost too,
    /// because they might come from another leader's log than this entry.
    /// </summary>
    Refills = 2,
}
