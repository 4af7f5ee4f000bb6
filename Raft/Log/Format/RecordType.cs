namespace Wetware.Raft.Log.Format;

/// <summary>The kinds of records in a log segment. Term, Index and Extra below are fields of the record's header.</summary>
internal enum RecordType : byte
{
    /// <summary>Unwritten space.</summary>
    None = 0,

    /// <summary>An entry of a group: term, index, payload, and <see cref="RecordHeader.CommitBeforeEntry"/>.</summary>
    Entry = 1,

    /// <summary>A hard state: term, vote in Extra, commit in Index.</summary>
    HardState = 2,

    /// <summary>Entries up to Index are no longer needed. Term is the term of the last one.</summary>
    Compact = 3,

    /// <summary>A snapshot replaces everything up to Index, at Term. All entries of the group are removed.</summary>
    Reset = 4,

    /// <summary>The first record of a segment: see <see cref="LinkRecord"/>.</summary>
    Link = 5,

    /// <summary>The last record of a batch. Index is the number of records before it.</summary>
    End = 6,

    /// <summary>
    /// The leader of Term has reported that this node lost acknowledged entries up to Index. Index is zero if none are lost.
    /// </summary>
    Lost = 7,
}
