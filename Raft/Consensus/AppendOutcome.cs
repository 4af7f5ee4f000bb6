namespace Wetware.Raft.Consensus;

/// <summary>The result of an append from a leader.</summary>
internal enum AppendOutcome : byte
{
    /// <summary>The log contains the entries.</summary>
    Appended = 0,

    /// <summary>The log has no entry with the index and term that the append names as its predecessor.</summary>
    Mismatch = 1,

    /// <summary>The appended entries contradict committed entries. A correct leader never sends such entries.</summary>
    Contradiction = 2,
}
