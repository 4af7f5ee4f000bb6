using Wetware.Core;
using Wetware.Raft.Log.Format;

namespace Wetware.Raft.Log;

/// <summary>
/// One Raft group's share of the node's write-ahead log. The consensus core reads it, and the code that drives the core writes it. Appended
/// data can be read at once, and is durable after the next flush. The open batch is the records that this flush will write. Must be used on
/// the thread that owns the <see cref="WriteAheadLog"/>.
/// </summary>
public sealed class GroupLog : IRaftStorage
{
    private readonly WriteAheadLog _log;
    private readonly EntryTable _entries;
    private readonly EntryReader _reader;
    private readonly EntryMoves _moves;
    private StateSlot _settled;

    // Whether DoubtBehindLost has marked the entries after a lost one (one whose term is unknown) as lost too. The records that replace
    // them then carry the Refills flag, so that recovery marks them in the same way.
    private bool _isRefilling;
    private EntryRepair? _repair;

    // While recovery replays the log: the latest commit index in the records so far. Unlike HardState.Commit, it never comes from the state
    // file.
    private LogIndex _replayedCommit;

    internal GroupLog(WriteAheadLog log, GroupId id, int cacheBytes)
    {
        _log = log;
        Id = id;
        _entries = new(log, cacheBytes);
        _reader = new(log, id, _entries);
        _moves = new(log, this, _entries);
    }

    /// <summary>The group.</summary>
    public GroupId Id { get; }

    /// <inheritdoc/>
    public HardState HardState { get; private set; }

    /// <inheritdoc/>
    public ConfState ConfState => LatestSnapshot?.Metadata.ConfState ?? ConfState.Empty;

    /// <inheritdoc/>
    public LogIndex FirstIndex => _entries.Offset.Next;

    /// <summary>The last index before the first unreadable entry; the last stored index if all entries are readable.</summary>
    public LogIndex LastIndex => _entries.LastReadable;

    /// <summary>The last stored index, readable or not.</summary>
    internal LogIndex StoredLast => _entries.StoredLast;

    /// <summary>The last index that is known to be on disk.</summary>
    public LogIndex DurableIndex => _entries.Durable;

    /// <summary>
    /// The first entry in the memory cache, which keeps references to the appended payloads. Earlier entries are read from the disk, and
    /// the log no longer refers to their buffers.
    /// </summary>
    internal LogIndex FirstCached => _entries.FirstCached;

    /// <summary>The snapshot that replaces the start of the log; null if there is none.</summary>
    public Snapshot? LatestSnapshot { get; internal set; }

    /// <summary>Whether the log has dropped entries that no snapshot covers, for example because the snapshot's file was lost.</summary>
    public bool LacksSnapshot => (LatestSnapshot?.Metadata.Index ?? LogIndex.Zero) < FirstIndex.Previous;

    /// <summary>
    /// Whether the log may have lost a term or a vote. The node must not vote or campaign in this group until the cluster has reached a
    /// later term, which <see cref="SetHardState"/> records.
    /// </summary>
    internal bool IsHardStateUnknown { get; set; }

    /// <summary>
    /// Whether entries after <see cref="StoredLast"/> may have been acknowledged. The node must not vote or campaign until a leader has
    /// sent it new entries or a snapshot.
    /// </summary>
    internal bool IsTailUncertain { get; set; }

    /// <summary>
    /// Whether acknowledged entries cannot be read. The node must not campaign, acknowledge later entries, or vote for a candidate that may
    /// lack them.
    /// </summary>
    internal bool HasUnknown => _entries.HasUnknown;

    // The state file keeps each group's hard state and first index in a pair of slots. These are the number of the group's pair (-1 before
    // the group is first saved there), the number of writes to that pair, the last batch that the slots include, and whether the group has
    // changed since.
    internal int SlotPair { get; set; } = -1;

    internal bool HasSlots => SlotPair >= 0;

    internal ulong SlotSequence { get; set; }

    internal ulong SlotBatch { get; set; }

    internal bool IsChangedSinceSlot { get; set; } = true;

    /// <summary>
    /// Where the latest hard state record is stored. The record is obsolete once <see cref="SlotBatch"/> has reached its batch.
    /// </summary>
    internal (Segment? Segment, int Offset, ulong Batch) HardStateRecord { get; private set; }

    /// <summary>Whether the group has records in the open batch.</summary>
    internal bool IsTouched { get; private set; }

    internal EntryTable Table => _entries;

    internal WriteAheadLog Owner => _log;

    /// <summary>
    /// The group's hard state and first index without the changes in the open batch. A checkpoint, which saves this state to the state
    /// file, must store only what is durable.
    /// </summary>
    internal StateSlot Settled => IsTouched ? _settled : Slot();

    /// <summary>The size of the group's entries in the log, in bytes.</summary>
    public long Bytes => _entries.Bytes;

    /// <inheritdoc/>
    public LogRead Term(LogIndex index, out Term term) => _reader.Term(index, out term);

    /// <inheritdoc/>
    /// <returns>An unreadable entry is marked as damaged, and ends the read. If it is the first, the result is <c>Unavailable</c>.</returns>
    public LogRead Entries(LogIndex from, LogIndex until, ulong bytesMax, EntryBuffer destination)
    {
        ArgumentNullException.ThrowIfNull(destination);
        return _reader.Entries(from, until, bytesMax, destination);
    }

    /// <inheritdoc/>
    public LogIndex FindConfChange(LogIndex from, LogIndex until)
    {
        while (from < until && from >= FirstIndex && from <= LastIndex && _entries[from].Type == EntryType.Normal)
        {
            from = from.Next;
        }

        return from;
    }

    /// <inheritdoc/>
    public LogRead Snapshot(out Snapshot? snapshot)
    {
        snapshot = LatestSnapshot;
        return snapshot is null ? LogRead.Unavailable : LogRead.Ok;
    }

    /// <summary>
    /// The first index in [<paramref name="from"/>, <paramref name="to"/>] for which the entries from there to the end of that range take
    /// at most <paramref name="bytesMax"/> bytes of the log.
    /// </summary>
    internal LogIndex FirstWithin(LogIndex from, LogIndex to, long bytesMax) => _entries.FirstWithin(from, to, bytesMax);

    /// <summary>The unreadable entries in order. They must be fetched from peers.</summary>
    internal IEnumerable<UnknownEntry> Unknown() => _entries.Unknown();

    /// <summary>Begins or continues the repair of the unreadable entries; null if there are none.</summary>
    internal EntryRepair? Repair() => HasUnknown ? _repair ??= new(_log, this) : null;

    /// <summary>
    /// The index range of each term in this log, without the entries whose terms were lost to damage. Another member uses it to check
    /// copies of its lost entries. Takes time linear in the number of entries.
    /// </summary>
    internal LogTerms ReadTerms() =>
        _repair?.Terms
        ?? new(_entries.Offset, new(Math.Clamp(HardState.Commit.Value, _entries.Offset.Value, StoredLast.Value)), _entries.TermRanges());

    /// <summary>
    /// Appends entries to the open batch. They replace the group's entries from the first different term on. Entries that the group already
    /// has, including compacted ones, are skipped. Unreadable ones are restored from the given entries. Payloads are kept by reference.
    /// </summary>
    /// <exception cref="DiskFullException">There is no room for another segment. The entries that fit were appended.</exception>
    /// <exception cref="LogFailedException">The log has stopped.</exception>
    public void Append(ReadOnlySpan<Entry> entries)
    {
        foreach (ref readonly var entry in entries)
        {
            if (entry.Index > StoredLast)
            {
                Invariant.Check(entry.Index == StoredLast.Next);
                AppendLast(entry);
            }
            else if (entry.Index > _entries.Offset)
            {
                AppendWithin(entry);
            }
        }
    }

    /// <summary>
    /// Adds the hard state to the open batch. Its commit index must not be above the group's last entry so far: later entries may go to a
    /// later batch, and a crash may happen in between.
    /// </summary>
    public void SetHardState(in HardState state)
    {
        if (state.LostUpTo != HardState.LostUpTo || state.LostIn != HardState.LostIn)
        {
            _log.Add(RecordType.Lost, default, default, this, state.LostIn, state.LostUpTo, 0, default, out _);
        }

        var at = _log.Add(
            RecordType.HardState,
            default,
            default,
            this,
            state.Term,
            state.Commit,
            state.Vote.Value,
            default,
            out var segment
        );
        HardStateRecord = (segment, at, _log.OpenBatch);
        HardState = state;
        IsHardStateUnknown = false;
    }

    /// <summary>
    /// Removes the entries up to <paramref name="index"/>, which must be readable. A later
    /// <see cref="WriteAheadLog.Commit"/> frees the disk space.
    /// </summary>
    public void Compact(LogIndex index)
    {
        Invariant.Check(index > _entries.Offset && index <= LastIndex);
        var term = _entries[index].Term;
        _log.Add(RecordType.Compact, default, default, this, term, index, 0, default, out _);
        _entries.DropThrough(index, term);
    }

    /// <summary>Marks all entries after the first one with an unknown term as lost, so that a leader sends them all again.</summary>
    /// <remarks>
    /// Node 2 has lost index 8 with its term, and still has 9 and 10 of term 2. The leader of term 3 has replaced 8 to 10, and sends its
    /// index 8. If that only filled the gap, node 2 would have term 3 at index 8 and term 2 at index 9: a log that no leader ever had.
    /// </remarks>
    internal void DoubtBehindLost()
    {
        foreach (var entry in _entries.Unknown())
        {
            if (entry.Term is null)
            {
                // Create the repair first, so that it records the terms of the later entries before they are marked as lost. Those terms
                // stay valid for the repair, because it restores only the original entries.
                _ = Repair();
                _isRefilling = true;
                _entries.LoseAfter(entry.Index.Value);
                return;
            }
        }
    }

    /// <summary>Corrects the damaged entries in which a single bit has flipped. They can be read after the log is opened again.</summary>
    /// <param name="bytesMax">
    /// The largest payload to correct, in bytes. The larger a payload is, the more often other damage looks like one flipped bit.
    /// </param>
    /// <returns>The number of corrected entries.</returns>
    internal int CorrectBits(int bytesMax) =>
        _entries
            .Unknown()
            .Select(entry => _entries[entry.Index])
            .Count(position =>
                position is { State: EntryState.Damaged, HasRecord: true }
                && position.Length <= bytesMax
                && SegmentRecords.CorrectBit(_log.SegmentOf(position), position)
            );

    /// <summary>Reads a durable entry from its segment, even if an earlier entry is damaged; null if there is no intact record.</summary>
    internal Entry? ReadStored(LogIndex index) =>
        index > _entries.Offset
        && index <= DurableIndex
        && _entries[index] is { HasRecord: true } position
        && SegmentRecords.TryRead(_log.SegmentOf(position), Id, index, position, out var entry)
            ? entry
            : null;

    /// <summary>Reads the intact configuration changes after the snapshot, including those that follow a damaged entry.</summary>
    internal IEnumerable<Entry> ReadConfChanges()
    {
        var covered = Math.Max(_entries.Offset.Value, LatestSnapshot?.Metadata.Index.Value ?? 0);
        for (var index = new LogIndex(covered).Next; index <= StoredLast; index = index.Next)
        {
            if (_entries[index].Type != EntryType.Normal && ReadStored(index) is { IsConfChange: true } entry)
            {
                yield return entry;
            }
        }
    }

    /// <summary>Reads what is left of a damaged entry; null if it is not damaged, or its record cannot be recognized.</summary>
    internal DamagedEntry? ReadDamaged(LogIndex index) =>
        index > _entries.Offset && index <= StoredLast && _entries[index] is { State: EntryState.Damaged, HasRecord: true } position
            ? SegmentRecords.ReadDamaged(_log.SegmentOf(position), Id, index, position)
            : null;

    /// <summary>
    /// Repairs a damaged entry with a copy of its payload, if that matches the checksum of its record. It can be read after the log is
    /// opened again.
    /// </summary>
    /// <returns>Whether the copy was written.</returns>
    internal bool TryRestore(LogIndex index, ReadOnlySpan<byte> payload) =>
        index > _entries.Offset
        && index <= StoredLast
        && _entries[index] is { State: EntryState.Damaged, HasRecord: true } position
        && SegmentRecords.TryRestore(_log.SegmentOf(position), position, payload);

    /// <summary>Says where the durable entries from an index on are stored; null if there are none.</summary>
    /// <param name="from">The first index. Entries that were compacted are skipped.</param>
    /// <param name="bytesMax">No more records are added once they total this many bytes. The first is always included.</param>
    internal StoredEntries? Locate(LogIndex from, long bytesMax)
    {
        var stored = new StoredEntries(Id, from < FirstIndex ? FirstIndex : from);
        while (stored.Next <= LastIndex && stored.Next <= DurableIndex && (stored.Bytes == 0 || stored.Bytes < bytesMax))
        {
            var position = _entries[stored.Next];
            stored.Add(position is { State: EntryState.Known, HasRecord: true } ? _log.SegmentOf(position) : null, position);
        }

        return stored.Bytes > 0 ? stored : null;
    }

    /// <summary>
    /// Removes all entries that a complete snapshot replaces, readable or not. Followers that need them get this snapshot, or a later one.
    /// </summary>
    public void CompactUnder(Snapshot snapshot)
    {
        ArgumentNullException.ThrowIfNull(snapshot);
        var (index, term, _) = snapshot.Metadata;
        Invariant.Check(index > _entries.Offset && index <= StoredLast);
        EndRepair();
        _log.Add(RecordType.Compact, default, default, this, term, index, 0, default, out _);
        _entries.DropThrough(index, term);
        if (LacksSnapshot)
        {
            LatestSnapshot = snapshot;
            _log.Snapshots.Completed(Id, snapshot);
        }
    }

    /// <summary>
    /// Replaces the group's whole log by a complete snapshot. The next entry follows the snapshot. Takes effect with the next flush. After
    /// a crash before that, the log is unchanged.
    /// </summary>
    /// <param name="snapshot">The result of <see cref="SnapshotWriter.Complete"/>.</param>
    public void Install(Snapshot snapshot)
    {
        ArgumentNullException.ThrowIfNull(snapshot);
        var (index, term, _) = snapshot.Metadata;
        Invariant.Check(index > _entries.Offset);
        if (index > LastIndex && LatestSnapshot?.Metadata is { } latest && (latest.Index, latest.Term) == (index, term))
        {
            // Damage has destroyed the record that installed this very snapshot, so the log looks empty. The entries after it are still
            // this member's, and may be acknowledged.
            CompactUnder(snapshot);
            Offer(snapshot);
            return;
        }

        EndRepair();
        _log.Add(RecordType.Reset, default, default, this, term, index, 0, default, out _);
        _entries.Reset(index, term);
        LatestSnapshot = snapshot;
        _log.Snapshots.Completed(Id, snapshot);
        IsTailUncertain = false;
    }

    /// <summary>
    /// Sets the snapshot that is sent to followers. It must be a complete snapshot of this member's applied state. The entries do not
    /// change.
    /// </summary>
    public void Offer(Snapshot snapshot)
    {
        ArgumentNullException.ThrowIfNull(snapshot);
        Invariant.Check(snapshot.Metadata.Index >= _entries.Offset && snapshot.Metadata.Index <= LastIndex);
        LatestSnapshot = snapshot;
        _log.Snapshots.Completed(Id, snapshot);
    }

    /// <summary>
    /// The position of an entry's payload in its segment, so that a part (an immutable data file that snapshots share) can refer to those
    /// bytes instead of copying them. Returns the default if the entry is not durable, not readable or too small, or if the folder's format
    /// or a lack of free space rules out such references.
    /// </summary>
    internal LogPosition PositionOf(LogIndex index) =>
        index > _entries.Offset
        && index <= DurableIndex
        && _entries[index] is { State: EntryState.Known, HasRecord: true } position
        && position.Length >= _log.LentEntryBytesMin
        && _log.LendsSegments
            ? new(_log.SegmentOf(position).Number, position.Offset + RecordHeader.Bytes)
            : default;

    /// <summary>Saves the state for <see cref="Settled"/>. Called before the group's first record in the open batch.</summary>
    internal void Settle()
    {
        _settled = Slot();
        (IsTouched, IsChangedSinceSlot) = (true, true);
    }

    internal void BeginFlush()
    {
        IsTouched = false;
        _entries.BeginFlush();
        _moves.BeginFlush();
    }

    internal void EndFlush(ulong batch)
    {
        _entries.EndFlush();
        _moves.EndFlush(batch);
    }

    internal void Restore(in HardState state, LogIndex offset, Term offsetTerm)
    {
        HardState = state;
        _entries.Restore(offset, offsetTerm);
    }

    internal void Replay(ulong sequence, in RecordHeader header, Segment segment, int offset, bool isIntact)
    {
        if (header.Index.Value > LogLimits.IndexMax)
        {
            throw new LogFormatException($"group {Id} has index {header.Index} in segment {segment.Number:x16} at {offset}");
        }

        switch (header.Type)
        {
            case RecordType.Entry:
                ReplayEntry(header, segment, offset, isIntact);
                break;
            case RecordType.HardState when sequence > SlotBatch:
                HardState = HardState with { Term = header.Term, Vote = header.Vote, Commit = header.Commit };
                HardStateRecord = (segment, offset, sequence);
                _replayedCommit = header.Commit;
                IsHardStateUnknown = false;
                break;
            case RecordType.HardState:
                _replayedCommit = header.Commit;
                break;
            case RecordType.Lost when sequence > SlotBatch:
                HardState = HardState with { LostUpTo = header.Index, LostIn = header.Term };
                break;
            case RecordType.Compact when header.Index > _entries.Offset:
                _entries.DropThrough(header.Index, header.Term);
                break;
            case RecordType.Reset:
                _entries.DropFrom(_entries.Offset.Next);
                if (header.Index > _entries.Offset)
                {
                    _entries.Reset(header.Index, header.Term);
                }

                IsTailUncertain = false;
                break;
            default:
                break;
        }

        _entries.BecomeDurable();
    }

    /// <summary>
    /// Accounts for batches that recovery found lost. They may have changed the vote, and replaced or added any uncommitted entry.
    /// </summary>
    internal void ReplayHole(ulong firstSequence, ulong lastSequence)
    {
        // The hard state is still known if the state file was written after the lost batches.
        IsHardStateUnknown |= lastSequence > SlotBatch;
        IsTailUncertain = true;

        // Trust only a commit index that was stored before the lost batches. Suppose the replay has entries 8 to 10 of term 2 with commit
        // index 7. A lost batch replaced them by entries of term 3, and the state file, written later, says "commit 10". Trusting that
        // would keep the entries of term 2 as committed.
        var commit = firstSequence > SlotBatch ? HardState.Commit : _replayedCommit;
        _entries.LoseAfter(Math.Max(_entries.Offset.Value, commit.Value));
    }

    /// <inheritdoc cref="EntryMoves.OutOf"/>
    internal long MoveOutOf(Segment segment, long bytesMax) => _moves.OutOf(segment, bytesMax);

    /// <summary>Adds the record of an entry to the open batch, and returns its offset in the segment.</summary>
    /// <remarks>
    /// The record of an entry that is already committed includes the commit index, because it can outlive the hard state record. Segment 3
    /// has entries 1 to 9 and "commit 9". The entries move to segment 4, a later batch is lost, and segment 3 is deleted. Without a commit
    /// index before the lost batch, <see cref="ReplayHole"/> would have to mark all nine entries as lost.
    /// </remarks>
    internal int AddRecord(in Entry entry, RecordFlags flags, out Segment segment)
    {
        var commit = entry.Index <= HardState.Commit ? HardState.Commit : LogIndex.Zero;
        return _log.Add(RecordType.Entry, entry.Type, flags, this, entry.Term, entry.Index, commit.Value, entry.Data.Span, out segment);
    }

    private void EndRepair()
    {
        _repair?.End();
        _repair = null;
    }

    private StateSlot Slot() =>
        new()
        {
            Group = Id,
            HardState = HardState,
            Offset = _entries.Offset,
            OffsetTerm = _entries.OffsetTerm,
            IsHardStateUnknown = IsHardStateUnknown,
            IsTailUncertain = IsTailUncertain,
        };

    private void AppendLast(in Entry entry)
    {
        var offset = AddRecord(entry, RecordFlags.None, out var segment);
        _entries.Add(entry, segment, offset);
        IsTailUncertain = false;
    }

    private void AppendWithin(in Entry entry)
    {
        EndRepair();
        var position = _entries[entry.Index];
        if (position.State == EntryState.Lost || (position.State == EntryState.Damaged && position.Term == entry.Term))
        {
            WriteOver(entry, _isRefilling && position.State == EntryState.Lost ? RecordFlags.Refills : RecordFlags.Restates);
            _entries.BecomeKnown(entry.Index);
        }
        else if (position.Term != entry.Term)
        {
            _entries.DropFrom(entry.Index);
            AppendLast(entry);
        }
    }

    private void WriteOver(in Entry entry, RecordFlags flags)
    {
        var offset = AddRecord(entry, flags, out var segment);
        _entries.Move(entry, segment, offset);
    }

    private void ReplayEntry(in RecordHeader header, Segment segment, int offset, bool isIntact)
    {
        if (header.CommitBeforeEntry.Value > LogLimits.IndexMax)
        {
            throw new LogFormatException(
                $"group {Id} has commit index {header.CommitBeforeEntry} in segment {segment.Number:x16} at {offset}"
            );
        }

        if (header.Index == LogIndex.Zero)
        {
            throw new LogFormatException($"group {Id} has an entry without an index in segment {segment.Number:x16} at {offset}");
        }

        _replayedCommit = new(Math.Max(_replayedCommit.Value, header.CommitBeforeEntry.Value));
        if (header.Flags == RecordFlags.None)
        {
            _entries.DropFrom(header.Index > _entries.Offset ? header.Index : _entries.Offset.Next);
            IsTailUncertain = false;
        }

        if (header.Index > _entries.Offset)
        {
            _entries.Replay(header, segment, offset, isIntact);
            if (header.Flags == RecordFlags.Refills)
            {
                _entries.LoseAfter(header.Index.Value);
            }
        }
    }
}
