using Wetware.Core;
using Wetware.Raft.Log.Format;

namespace Wetware.Raft.Log;

/// <summary>
/// Restores the unreadable entries of this member's log from copies on any member of the group. It needs no leader. It accepts only a copy
/// that is provably the lost entry, so the member acknowledges nothing new. Restored entries can be read after the log is opened again. The
/// repair ends when a leader overwrites entries or a snapshot replaces them. Must be used on the log's thread.
/// </summary>
/// <remarks>
/// A group whose members all have some damage may be unable to elect a leader. Node 1 cannot read index 8, node 2 cannot read 9, and node 3
/// is gone. Neither may campaign, yet together they have every entry.
/// A copy needs proof. Node 1 lost index 8 of term 3, and another member offers an uncommitted index 8 of term 2. With that entry between
/// its own 7 and 9, node 1 would have a log that no leader ever had.
/// Invariants: entries are restored in the order of their indexes. A repair changes neither end of the log, the readable one or the stored
/// one, until the log is opened again.
/// </remarks>
internal sealed class EntryRepair
{
    private readonly WriteAheadLog _log;
    private readonly GroupLog _group;
    private readonly Queue<LogIndex> _missing;

    private Phase _phase;

    // The number of the last write batch with a restored entry. It stays zero while every entry was restored by overwriting its old record,
    // which is durable at once.
    private ulong _lastBatch;

    internal EntryRepair(WriteAheadLog log, GroupLog group)
    {
        _log = log;
        _group = group;
        _missing = new(group.Unknown().Select(static entry => entry.Index));
        Terms = group.ReadTerms();
    }

    private enum Phase : byte
    {
        /// <summary>No entry has been restored yet.</summary>
        Searching,

        /// <summary>At least one entry has been restored. Others may still be missing.</summary>
        Restoring,

        /// <summary>The group's entries were overwritten or replaced by a snapshot, so the list of missing ones is outdated.</summary>
        Ended,
    }

    /// <summary>Whether at least one entry was restored, all restored entries are durable, and the repair has not ended.</summary>
    public bool HasRestored => _phase == Phase.Restoring && _log.DurableBatch >= _lastBatch;

    /// <summary>The index of the next entry that needs a copy; null if none is left or the repair has ended.</summary>
    public LogIndex? Next => _phase != Phase.Ended && _missing.TryPeek(out var next) ? next : null;

    internal LogTerms Terms { get; private set; }

    /// <summary>
    /// Merges what another member knows about the terms of the log. Pass that member's result of <see cref="GroupLog.ReadTerms"/>, which
    /// may be of any age.
    /// </summary>
    public void Learn(LogTerms other)
    {
        ArgumentNullException.ThrowIfNull(other);
        Terms = Terms.With(other);
    }

    /// <summary>Stores a copy of the <see cref="Next"/> entry, if its checksum or its term proves that it is the lost entry.</summary>
    /// <param name="copy">
    /// The result of <see cref="GroupLog.ReadStored"/> on any member, including this one, but not on a witness, which stores no payloads.
    /// </param>
    /// <returns>Whether the copy was accepted and written.</returns>
    /// <exception cref="LogFailedException">The log has stopped.</exception>
    public bool TryRestore(in Entry copy)
    {
        if (copy.Index != Next)
        {
            return false;
        }

        // A repair never writes over the readable start of the log, and never makes the log longer.
        var ends = (Readable: _group.LastIndex, Stored: _group.StoredLast);
        Invariant.Check(copy.Index > ends.Readable && copy.Index <= ends.Stored);
        if (!_group.TryRestore(copy.Index, copy.Data.Span) && !TryRestate(copy))
        {
            return false;
        }

        _missing.Dequeue();
        Invariant.Check(ends == (_group.LastIndex, _group.StoredLast) && (Next is null || Next > copy.Index));
        _phase = Phase.Restoring;
        return true;
    }

    internal void End() => _phase = Phase.Ended;

    /// <summary>
    /// Appends a record with the copy, if the copy's term proves that it is the lost entry and the disk has room. The entry stays
    /// unreadable until the log is opened again, because the running consensus core must not find entries that it has not appended.
    /// </summary>
    private bool TryRestate(in Entry copy)
    {
        if (!Terms.Includes(copy.Index, copy.Term) || _log.Room.Space != LogSpace.Enough)
        {
            return false;
        }

        _group.AddRecord(copy, RecordFlags.Restates, out _);
        _lastBatch = _log.OpenBatch;
        return true;
    }
}
