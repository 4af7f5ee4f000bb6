using System.Runtime.InteropServices;
using Wetware.Core;

namespace Wetware.Membership.Routing;

/// <summary>
/// The node's records of all peers: at most one per peer, indexed by peer id, server id (the id of the peer's process run), host name and
/// label. A record is removed when it has not been renewed for its TTL. Not safe for concurrent use, but any thread can read its snapshots.
/// Time is in milliseconds of a clock that never goes back. Replacing a record by a newer one with the same content changes no index and
/// allocates nothing.
/// </summary>
public sealed class RoutingTable
{
    /// <summary>
    /// Expired records are removed from the indexes in one pass if there are at least this many, and if they are at least
    /// 1/<c>BulkShare</c> of all records.
    /// </summary>
    private const int BulkMin = 64;
    private const int BulkShare = 16;

    // Each record is stored in a numbered slot, and the indexes and deadlines refer to that number. A slot is in one of three states:
    // - Live: it is in _liveSlots, has a deadline, and has rows in the indexes.
    // - Expired: it is in _expired. No lookup finds its record, which stays only until TryExpire has returned it.
    // - Free: it is in _free, and has neither a record nor a name.
    // Invariant: each slot below _createdCount is in exactly one of them (see AreSlotsAccountedFor).
    private readonly Dictionary<PeerId, int> _liveSlots = [];
    private readonly TimingWheel _deadlines;
    private readonly int _recordsMax;

    // The trees that snapshots share with the table. They are copied on write (see _epoch).
    private SlotStore _records;
    private OrderedIndex _byPeer;
    private OrderedIndex _byServer;
    private OrderedIndex _byHost;
    private OrderedIndex _byMeta;

    /// <summary>The labels whose values are numbers, by name and number.</summary>
    private OrderedIndex _byNumber;

    // The next four arrays have the same length, which is at least _createdCount. So the two stacks never overflow.

    /// <summary>The peer's name for each slot that is not free. It orders the index rows that have the same key.</summary>
    private Label[] _names = [];

    /// <summary>The stack of free slots, with <see cref="_freeCount"/> entries.</summary>
    private int[] _free = [];

    /// <summary>The stack of expired slots, with <see cref="_expiredCount"/> entries. The one that expired first is on top.</summary>
    private int[] _expired = [];

    /// <summary>For each slot, whether a bulk removal drops its rows. Invariant: all false outside <see cref="Expire"/>.</summary>
    private bool[] _marked = [];
    private int _freeCount;
    private int _expiredCount;

    /// <summary>The number of slots that have ever been used. It never decreases.</summary>
    private int _createdCount;

    /// <summary>
    /// Each tree node carries the epoch in which it was created. A node of the current epoch is changed in place, and an older one is
    /// copied first. Invariant: no snapshot has a node of the current epoch.
    /// </summary>
    /// <remarks>
    /// Suppose peer A is added in epoch 1, and a query takes a snapshot, which starts epoch 2. An update of A finds a node of epoch 1, so
    /// it changes a copy, and the query still reads the old record. Further updates change that copy in place, and allocate nothing.
    /// </remarks>
    private ulong _epoch = 1;

    /// <summary>Whether nodes of the current epoch may exist. If none does, a snapshot need not start a new epoch.</summary>
    private bool _isChangedSinceSnapshot;

    /// <summary>An empty table.</summary>
    /// <param name="now">The present, in milliseconds.</param>
    /// <param name="recordsMax">The largest number of records. When the table is full, new peers are rejected.</param>
    public RoutingTable(ulong now = 0, int recordsMax = Limits.RecordsMax)
    {
        Invariant.Check(recordsMax is > 0 and <= Limits.RecordsMax && Limits.RecordsMax <= SlotStore.SlotsMax);
        _recordsMax = recordsMax;
        _deadlines = new TimingWheel(now);
    }

    /// <summary>How many records there are.</summary>
    public int Count => _liveSlots.Count;

    private bool AreSlotsAccountedFor => _freeCount + _liveSlots.Count + _expiredCount == _createdCount;

    /// <summary>
    /// Offers a record. The table stores it if it <see cref="PeerRecord.Supersedes"/> the peer's current record, and keeps it for its TTL.
    /// </summary>
    /// <param name="record">The record. A TTL of zero means the default. A TTL above the limit is reduced to it.</param>
    /// <param name="now">The present, in milliseconds.</param>
    internal UpsertResult Upsert(in PeerRecord record, ulong now)
    {
        var profile = record.Profile;
        if (!_liveSlots.TryGetValue(profile.Peer, out var slot))
        {
            return Add(in record, now);
        }

        ref readonly var old = ref _records.Read(slot);
        if (PeerRecord.CompareAge(record.Seq, record.Server, old.Seq, old.Server) <= 0)
        {
            return UpsertResult.Stale;
        }

        if (record.Server != old.Server || !ReferenceEquals(profile, old.Profile))
        {
            Reindex(slot, old, in record);
        }

        Write(slot, in record, now);
        return UpsertResult.Updated;
    }

    /// <summary>Restarts the TTL of a peer's record at <paramref name="now"/>. Returns false if the peer has no record.</summary>
    internal bool Renew(in PeerId peer, ulong now)
    {
        if (!_liveSlots.TryGetValue(peer, out var slot))
        {
            return false;
        }

        _deadlines.Set(slot, now + _records.Read(slot).TtlMs);
        return true;
    }

    /// <summary>Returns the record of a peer; false if there is none.</summary>
    public bool TryGet(in PeerId peer, out PeerRecord record)
    {
        if (_liveSlots.TryGetValue(peer, out var slot))
        {
            record = _records.Read(slot);
            return true;
        }

        record = default;
        return false;
    }

    /// <summary>Removes a peer; false if it had no record.</summary>
    public bool Remove(in PeerId peer, out PeerRecord removed)
    {
        if (!_liveSlots.TryGetValue(peer, out var slot))
        {
            removed = default;
            return false;
        }

        _deadlines.Cancel(slot);
        removed = Release(slot);
        return true;
    }

    /// <summary>
    /// Advances the time to <paramref name="now"/> and returns one record whose TTL has ended. Call it until it returns false.
    /// </summary>
    internal bool TryExpire(ulong now, out PeerRecord expired)
    {
        if (_expiredCount == 0 && !Expire(now))
        {
            expired = default;
            return false;
        }

        var slot = _expired[--_expiredCount];
        expired = _records.Read(slot);
        Free(slot);
        return true;
    }

    /// <summary>
    /// Returns an immutable copy of the current table. After a snapshot, the table must copy each tree node that it changes, so take one
    /// snapshot per query, not per record.
    /// </summary>
    public RoutingSnapshot Snapshot()
    {
        if (_isChangedSinceSnapshot)
        {
            _epoch++;
            _isChangedSinceSnapshot = false;
        }

        return new RoutingSnapshot(_records, Count, _byPeer.Root, _byServer.Root, _byHost.Root, _byMeta.Root, _byNumber.Root);
    }

    private UpsertResult Add(in PeerRecord record, ulong now)
    {
        if (Count >= _recordsMax)
        {
            return UpsertResult.Full;
        }

        _isChangedSinceSnapshot = true;
        var slot = TakeSlot();
        var profile = record.Profile;
        var name = profile.Name;
        Invariant.Check(_names[slot] is null && !_marked[slot]);
        _names[slot] = name;
        CollectionsMarshal.GetValueRefOrAddDefault(_liveSlots, profile.Peer, out _) = slot;
        Invariant.Check(AreSlotsAccountedFor);
        _byPeer.Add(new IndexEntry(0, name, slot), _epoch);
        _byServer.Add(new IndexEntry(record.Server.Value, name, slot), _epoch);
        AddLabel(ref _byHost, profile.Host, slot);
        foreach (var label in profile.Meta)
        {
            AddMeta(label, slot);
        }

        Write(slot, in record, now);
        return UpsertResult.Added;
    }

    private void Write(int slot, in PeerRecord record, ulong now)
    {
        Invariant.Check((uint)slot < (uint)_createdCount);
        _isChangedSinceSnapshot = true;
        var ttl = record.TtlMs == 0 ? Limits.TtlMsDefault : Math.Min(record.TtlMs, Limits.TtlMsMax);
        _records.Edit(slot, _epoch) = record with { TtlMs = ttl };
        _deadlines.Set(slot, now + ttl);
    }

    /// <summary>Takes a slot from live to free, and returns its record.</summary>
    private PeerRecord Release(int slot)
    {
        var record = _records.Read(slot);
        Unindex(slot, in record);
        Forget(slot, in record);
        Free(slot);
        return record;
    }

    /// <summary>Takes all slots whose TTL has ended from live to expired. Returns whether there were any.</summary>
    /// <remarks>
    /// The caller may change the table between two calls of <see cref="TryExpire"/>. Suppose peers A and B, in slots 0 and 1, expire
    /// together. The caller gets A, and then offers a record of B. B is no longer live, so it is added as a new peer, in the freed slot 0.
    /// The next call returns B's old record and frees slot 1, which does not affect the new record. If slot 1 were free from the start, a
    /// new record could overwrite the old one before it is returned.
    /// </remarks>
    private bool Expire(ulong now)
    {
        Invariant.Check(_expiredCount == 0);
        while (_deadlines.TryExpire(now, out var due))
        {
            _expired[_expiredCount++] = due;
        }

        var slots = _expired.AsSpan(0, _expiredCount);
        var isBulk = slots.Length >= BulkMin && slots.Length >= Count / BulkShare;
        foreach (var slot in slots)
        {
            ref readonly var record = ref _records.Read(slot);
            if (isBulk)
            {
                _marked[slot] = true;
            }
            else
            {
                Unindex(slot, in record);
            }

            Forget(slot, in record);
        }

        if (isBulk)
        {
            _byPeer.RemoveMarked(_marked, _epoch);
            _byServer.RemoveMarked(_marked, _epoch);
            _byHost.RemoveMarked(_marked, _epoch);
            _byMeta.RemoveMarked(_marked, _epoch);
            _byNumber.RemoveMarked(_marked, _epoch);
            foreach (var slot in slots)
            {
                _marked[slot] = false;
            }
        }

        Invariant.Check(AreSlotsAccountedFor);
        // TryExpire takes from the end, so reverse the list to return the records in the order in which they expired.
        slots.Reverse();
        return slots.Length > 0;
    }

    private void Unindex(int slot, in PeerRecord record)
    {
        var name = _names[slot];
        _byPeer.Remove(new IndexEntry(0, name, slot), _epoch);
        _byServer.Remove(new IndexEntry(record.Server.Value, name, slot), _epoch);
        RemoveLabel(ref _byHost, record.Profile.Host, slot);
        foreach (var label in record.Profile.Meta)
        {
            RemoveMeta(label, slot);
        }
    }

    /// <summary>Ends the live state of a slot. The caller makes it expired or free.</summary>
    private void Forget(int slot, in PeerRecord record)
    {
        _isChangedSinceSnapshot = true;
        var known = _liveSlots.Remove(record.Peer, out var found);
        Invariant.Check(known && found == slot);
    }

    private void Free(int slot)
    {
        Invariant.Check(_names[slot] is not null);
        _isChangedSinceSnapshot = true;
        _records.Edit(slot, _epoch) = default;
        _names[slot] = null!;
        _free[_freeCount++] = slot;
        Invariant.Check(AreSlotsAccountedFor);
    }

    /// <summary>Moves only the index rows whose keys changed.</summary>
    private void Reindex(int slot, PeerRecord old, in PeerRecord record)
    {
        _isChangedSinceSnapshot = true;
        if (old.Server != record.Server)
        {
            _byServer.Remove(new IndexEntry(old.Server.Value, _names[slot], slot), _epoch);
            _byServer.Add(new IndexEntry(record.Server.Value, _names[slot], slot), _epoch);
        }

        if (ReferenceEquals(old.Profile, record.Profile))
        {
            return;
        }

        var (before, after) = (old.Profile.Host, record.Profile.Host);
        if (Label.Compare(before, after) != 0)
        {
            RemoveLabel(ref _byHost, before, slot);
            AddLabel(ref _byHost, after, slot);
        }

        ReindexMeta(slot, old.Profile.Meta, record.Profile.Meta);
    }

    private void ReindexMeta(int slot, ReadOnlySpan<Label> before, ReadOnlySpan<Label> after)
    {
        // Both lists are sorted, so one pass finds the differences.
        var (i, j) = (0, 0);
        while (i < before.Length || j < after.Length)
        {
            var order =
                i == before.Length ? 1
                : j == after.Length ? -1
                : Label.Compare(before[i], after[j]);
            if (order < 0)
            {
                RemoveMeta(before[i], slot);
            }
            else if (order > 0)
            {
                AddMeta(after[j], slot);
            }

            i += order <= 0 ? 1 : 0;
            j += order >= 0 ? 1 : 0;
        }
    }

    private void AddMeta(Label label, int slot)
    {
        AddLabel(ref _byMeta, label, slot);
        AddLabel(ref _byNumber, label.Twin, slot);
    }

    private void RemoveMeta(Label label, int slot)
    {
        RemoveLabel(ref _byMeta, label, slot);
        RemoveLabel(ref _byNumber, label.Twin, slot);
    }

    private void AddLabel(ref OrderedIndex index, Label? label, int slot)
    {
        if (label is not null)
        {
            index.Add(new IndexEntry(label, _names[slot], slot), _epoch);
        }
    }

    private void RemoveLabel(ref OrderedIndex index, Label? label, int slot)
    {
        if (label is not null)
        {
            index.Remove(new IndexEntry(label, _names[slot], slot), _epoch);
        }
    }

    private int TakeSlot()
    {
        if (_freeCount > 0)
        {
            return _free[--_freeCount];
        }

        if (_createdCount == _names.Length)
        {
            var capacity = Math.Max(16, _createdCount * 2);
            Array.Resize(ref _names, capacity);
            Array.Resize(ref _free, capacity);
            Array.Resize(ref _expired, capacity);
            Array.Resize(ref _marked, capacity);
        }

        return _createdCount++;
    }
}
