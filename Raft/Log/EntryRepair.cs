using Wetware.Core;
using Wetware.Raft.Log.Format;

namespace Wetware.Raft.Log;

/// <summary>
/// Restores the unreadable entries of a log from any members, without a leader. It takes only copies that are certainly the lost entries,
/// so the member keeps its promises and makes no new ones. They can be read after the log is opened again. It ends when a leader changes
/// the log. Must be used on the log's thread.
/// </summary>
public sealed class EntryRepair
{
    private readonly WriteAheadLog _log;
    private readonly GroupLog _group;
    private readonly Queue<LogIndex> _missing;

    // Null until an entry is restored. One that is overwritten in place needs no batch.
    private ulong? _lastBatch;

    internal EntryRepair(WriteAheadLog log, GroupLog group)
    {
        _log = log;
        _group = group;
        _missing = new(group.Unknown().Select(static entry => entry.Index));
        Terms = group.ReadTerms();
    }

    /// <summary>Whether it has restored entries, and they are durable.</summary>
    public bool HasRestored => !HasEnded && _log.DurableBatch >= _lastBatch;

    /// <summary>The entry of which it needs a copy; null if there is none.</summary>
    public LogIndex? Next => !HasEnded && _missing.TryPeek(out var next) ? next : null;

    internal LogTerms Terms { get; private set; }

    internal bool HasEnded { get; set; }

    /// <summary>Takes the result of <see cref="GroupLog.ReadTerms"/> on another member, of any age.</summary>
    public void Learn(LogTerms other)
    {
        ArgumentNullException.ThrowIfNull(other);
        Terms = Terms.With(other);
    }

    /// <summary>Writes a copy of the <see cref="Next"/> entry, if its checksum or its term proves that it is one.</summary>
    /// <param name="copy">The result of <see cref="GroupLog.ReadStored"/> on any member but a witness, including this one.</param>
    /// <returns>Whether it was written.</returns>
    /// <exception cref="LogFailedException">The log has stopped.</exception>
    public bool TryRestore(in Entry copy)
    {
        if (copy.Index != Next || !(_group.TryRestore(copy.Index, copy.Data.Span) || TryRestate(copy)))
        {
            return false;
        }

        _missing.Dequeue();
        _lastBatch ??= 0;
        return true;
    }

    /// <summary>Only a replay sees the record, because the running core must not find entries that it has not appended.</summary>
    private bool TryRestate(in Entry copy)
    {
        if (!Terms.Includes(copy.Index, copy.Term) || _log.Room.Space != LogSpace.Enough)
        {
            return false;
        }

        _log.Add(RecordType.Entry, copy.Type, RecordFlags.Restates, _group, copy.Term, copy.Index, 0, copy.Data.Span, out _);
        _lastBatch = _log.OpenBatch;
        return true;
    }
}
