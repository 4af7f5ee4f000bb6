using System.Runtime.InteropServices;
using Wetware.Core;
using Wetware.Protocol.Queues;
using Wetware.Queue.Storage;

namespace Wetware.Queue.Keys;

/// <summary>
/// The keys with their values. A command that changes keys gets the next revision. A key that expires gets a revision of its own. Methods
/// that read or change keys can throw an <see cref="IOException"/> if the disk fails. Invariant: <see cref="HashSum"/> is the sum of the
/// hashes of all keys.
/// </summary>
/// <param name="leaves">Stores the keys and the small values.</param>
/// <param name="large">Stores the other values.</param>
/// <param name="changes">Records the changes of keys for watchers.</param>
internal sealed class KeyTable(LeafCache leaves, LargeValues large, ChangeLog changes)
{
    /// <summary>Bytes of memory that a large value takes while it is on disk.</summary>
    private const long LargeOverheadBytes = 40;

    private readonly KeyTree _tree = new(leaves, large);
    private readonly Dictionary<uint, (int Count, long Bytes)> _byAccount = [];
    private bool _isChanging;

    /// <summary>The recent changes of keys that this replica remembers.</summary>
    public ChangeLog Changes { get; } = changes;

    public TicketIndex Tickets => field ??= new(this);

    public BatchWarmer Warmer => _tree.Warmer;

    public LeafCache Leaves => leaves;

    public LargeValues Large => large;

    public int Count { get; private set; }

    /// <summary>Bytes of the keys and their small values.</summary>
    public long Bytes { get; private set; }

    /// <summary>The revision of the last change.</summary>
    public ulong Revision { get; private set; }

    public ulong HashSum { get; private set; }

    public long BytesHeld => BytesNeeded + leaves.BytesHeld + Changes.BytesHeld;

    /// <summary>About how many bytes of memory the keys need, besides the cache of leaves.</summary>
    public long BytesNeeded => leaves.BytesNeeded + (large.Count * LargeOverheadBytes);

    /// <inheritdoc cref="KeyTree.NextDue"/>
    public ulong NextDue => _tree.NextDue;

    /// <summary>The number of existing keys that an account has created.</summary>
    public int CountOf(uint account) => _byAccount.GetValueOrDefault(account).Count;

    /// <summary>The bytes of an account's keys and their small values.</summary>
    public long BytesOf(uint account) => _byAccount.GetValueOrDefault(account).Bytes;

    /// <summary>The most keys and the most bytes that any account has. The cluster's own account has no limit, and is left out.</summary>
    public (int Count, long Bytes) MostOfAnyAccount()
    {
        var most = (Count: 0, Bytes: 0L);
        foreach (var (account, used) in _byAccount)
        {
            most = account == 0 ? most : (Math.Max(most.Count, used.Count), Math.Max(most.Bytes, used.Bytes));
        }

        return most;
    }

    /// <summary>
    /// The bytes that count towards quotas (<see cref="KeyEntry.Cost"/>) for one key, or for all keys that match a pattern such as
    /// "jobs/*". Reserved keys, which nodes use internally, count as 0, unless the pattern starts with the prefix of idempotency keys.
    /// </summary>
    public long CostOf(ReadOnlySpan<byte> pattern) =>
        pattern.StartsWith(QueueLimits.ReservedNames) && !pattern.StartsWith(QueueLimits.IdempotencyKeys) ? 0
        : pattern is not [.. var prefix, (byte)'*'] ? Find(pattern).Cost
        : _tree.CostOf(prefix) - (QueueLimits.ReservedNames.StartsWith(prefix) ? _tree.CostOf(QueueLimits.ReservedNames) : 0);

    public KeyEntry Find(scoped ReadOnlySpan<byte> key) => key.Length > QueueLimits.KeyNameBytesMax ? default : _tree.Find(key);

    /// <summary>Finds a key, unless it has expired.</summary>
    public KeyEntry Find(scoped ReadOnlySpan<byte> key, ulong clock) =>
        Find(key) is { Exists: true } entry && entry.Record.End > clock ? entry : default;

    /// <inheritdoc cref="KeyTree.Prefetch"/>
    public void Prefetch(scoped ReadOnlySpan<byte> key, int valueLength) => _tree.Prefetch(key, valueLength);

    /// <inheritdoc cref="KeyTree.PrefetchDue"/>
    public void PrefetchDue(ulong clock, int most) => _tree.PrefetchDue(clock, most);

    /// <inheritdoc cref="KeyTree.Skip"/>
    public KeyEntry Skip(ulong clock, scoped ReadOnlySpan<byte> prefix) => _tree.Skip(clock, prefix);

    /// <inheritdoc cref="KeyTree.From"/>
    public KeyEntry From(scoped ReadOnlySpan<byte> key) => _tree.From(key);

    /// <inheritdoc cref="KeyTree.Next"/>
    public KeyEntry Next() => _tree.Next();

    /// <inheritdoc cref="KeyTree.OwnerOf"/>
    public KeyEntry OwnerOf(int chunk, int start) => _tree.OwnerOf(chunk, start);

    /// <summary>The value of a key. Valid as long as its entry, and until the next value or payload is read.</summary>
    public ReadOnlySpan<byte> ValueOf(KeyEntry entry) => entry.Record.Large.Length > 0 ? large.Read(entry.Record) : entry.Small;

    /// <summary>Moves a key's large value: stores <c>value</c>, which is a copy of it, at a new place, and frees the old place.</summary>
    public void Move(KeyEntry entry, ReadOnlySpan<byte> value)
    {
        var (record, key) = (entry.Record, entry.Key.ToArray());
        var place = large.Add(record.Revision, value);
        large.Free(record);
        Invariant.Check(Find(key).Exists && _tree.Put(key, record with { Large = place }, []));
    }

    /// <summary>
    /// Replaces a key's value by a large placeholder whose hash does not match, so that reads fail. The key keeps its revision.
    /// </summary>
    /// <returns>The location of the placeholder, which the caller must mark as lost.</returns>
    public PayloadLocation Condemn(ReadOnlySpan<byte> key)
    {
        var entry = Find(key);
        var record = entry.Record;
        var zeros = new byte[QueueLimits.SmallValueBytesMax + 1];
        Forget(entry);
        record = record with { Large = large.Add(record.Revision, zeros), ValueHash = ~StateHash.Of(zeros) };
        Invariant.Check(Add(key, record, []));
        return record.Large;
    }

    /// <summary>Sets the value of a key.</summary>
    /// <param name="key">The key.</param>
    /// <param name="value">The value.</param>
    /// <param name="expires">When the key is deleted, in milliseconds on the replicated clock; 0 for never.</param>
    /// <param name="account">The account that is charged for the key if it is new. An existing key keeps its account.</param>
    public void Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, ulong expires, uint account)
    {
        BeginChange();
        if (Find(key) is { Exists: true } old)
        {
            account = old.Record.Account;
            Forget(old);
        }

        Store(key, value, Revision, expires, account);
        Changes.Add(Revision, key, value, expires, isDeleted: false);
    }

    /// <summary>Removes a key.</summary>
    /// <returns>False if it does not exist.</returns>
    public bool Delete(ReadOnlySpan<byte> key)
    {
        if (Find(key) is not { Exists: true } entry)
        {
            return false;
        }

        BeginChange();
        Remove(entry);
        return true;
    }

    /// <summary>Removes at most <c>most</c> expired keys, ordered by expiry and then by name.</summary>
    public void Expire(ulong clock, int most)
    {
        for (; most > 0 && IsDue(clock); most--)
        {
            Revision++;
            Remove(_tree.FirstDue());
        }
    }

    /// <summary>Removes a key if it has expired.</summary>
    public void Expire(ReadOnlySpan<byte> key, ulong clock)
    {
        if (IsDue(clock) && Find(key) is { Exists: true } entry && entry.Record.End <= clock)
        {
            Revision++;
            Remove(entry);
        }
    }

    /// <summary>Removes all expired keys.</summary>
    public void ExpireAll(ulong clock)
    {
        Expire(clock, Limits.OrderedExpiriesMax);
        if (IsDue(clock))
        {
            ExpireByLeaves(clock);
        }
    }

    /// <summary>
    /// Applies <c>shift</c> to the expiry of each expiring key whose revision is at most <c>revision</c>. The keys keep their revisions.
    /// </summary>
    public void ShiftExpiries(ulong revision, Func<ulong, ulong> shift)
    {
        for (var entry = NextDue == 0 ? default : From([]); entry.Exists; entry = Next())
        {
            if (entry.Record is { Expires: > 0 } record && record.Revision <= revision)
            {
                var (key, small) = (entry.Key.ToArray(), entry.Small.ToArray());
                var shifted = record with { Expires = shift(record.Expires) };
                HashSum += HashOf(key, shifted) - HashOf(key, record);

                // Put's result is ignored: it is false for a large value only because this key already owns that value. From restores the
                // tree's cursor for the loop.
                _ = Find(key);
                _ = _tree.Put(key, shifted, small);
                _ = From(key);
            }
        }
    }

    /// <summary>Ends the current revision, so that the next change gets a new one. Must be called at the end of each command.</summary>
    public void EndChange() => _isChanging = false;

    /// <inheritdoc cref="KeyTree.StartLeaf"/>
    public int StartLeaf(ReadOnlySpan<byte> key) => _tree.StartLeaf(key);

    /// <summary>Adds a key from a snapshot.</summary>
    /// <returns>False if the table contains the key already.</returns>
    public bool Restore(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, ulong revision, ulong expires, uint account)
    {
        if (Find(key).Exists)
        {
            return false;
        }

        Store(key, value, revision, expires, account);
        return true;
    }

    /// <summary>Adds a key from a snapshot, without copying its large value, which stays where the snapshot has stored it.</summary>
    /// <returns>False if the table contains the key or its value already.</returns>
    public bool Restore(ReadOnlySpan<byte> key, in KeyRecord saved) => !Find(key).Exists && Add(key, saved, []);

    /// <summary>Sets the revision from a snapshot. Earlier changes are unknown.</summary>
    public void RestoreRevision(ulong revision)
    {
        Invariant.Check(revision >= Revision && !_isChanging);
        Revision = revision;
        Changes.Forget(revision);
    }

    private static ulong HashOf(ReadOnlySpan<byte> key, in KeyRecord record) =>
        StateHash.Mix(StateHash.Mix(StateHash.Of(key), record.ValueHash) ^ record.Revision, record.Expires ^ ((ulong)record.Account << 32));

    private bool IsDue(ulong clock) => Times.HasPassed(NextDue, clock);

    /// <summary>
    /// Removes all expired keys, leaf by leaf. Removing them in expiry order could cost, for each key, a read and a write of a leaf on
    /// disk. Watchers still get the deletions in that order, unless there are too many for the change log.
    /// </summary>
    private void ExpireByLeaves(ulong clock)
    {
        var (removed, count, bytes) = (new List<(ulong Due, byte[] Key)>(), 0, 0L);
        while (IsDue(clock))
        {
            var entry = _tree.NearDue(clock);
            var key = entry.Key.ToArray();
            if (Changes.CanHold(++count, bytes += key.Length))
            {
                removed.Add((entry.Record.Expires, key));
            }

            Forget(entry);
            _tree.Remove(key);
        }

        if (removed.Count < count)
        {
            Changes.Forget(Revision += (ulong)count);
            return;
        }

        removed.Sort(static (a, b) => a.Due == b.Due ? a.Key.AsSpan().SequenceCompareTo(b.Key) : a.Due.CompareTo(b.Due));
        foreach (var (_, key) in removed)
        {
            Changes.Add(++Revision, key, [], expires: 0, isDeleted: true);
        }
    }

    private void BeginChange()
    {
        if (!_isChanging)
        {
            Revision++;
            _isChanging = true;
        }
    }

    private void Store(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, ulong revision, ulong expires, uint account)
    {
        var isLarge = LargeValues.Takes(key, value.Length);
        var record = new KeyRecord
        {
            Large = isLarge ? large.Add(revision, value) : default,
            ValueHash = StateHash.Of(value),
            Revision = revision,
            Expires = expires,
            Account = account,
        };
        Invariant.Check(Add(key, record, isLarge ? [] : value));
    }

    /// <summary>Stores a record under the key that was searched last, and adds it to the digest and the counts.</summary>
    /// <returns>False if its large value already belongs to another key.</returns>
    private bool Add(ReadOnlySpan<byte> key, in KeyRecord record, ReadOnlySpan<byte> small)
    {
        Invariant.Check(Count < QueueLimits.KeyValuesMax && record.Revision > 0);
        HashSum += HashOf(key, record);
        Charge(record.Account, 1, key.Length + small.Length);
        return _tree.Put(key, record, small);
    }

    private void Remove(KeyEntry entry)
    {
        Span<byte> key = stackalloc byte[entry.Key.Length];
        entry.Key.CopyTo(key);
        Changes.Add(Revision, key, [], expires: 0, isDeleted: true);
        Forget(entry);
        _tree.Remove(key);
    }

    /// <summary>Frees the value of a key, and takes the key out of the digest and the counts.</summary>
    private void Forget(KeyEntry entry)
    {
        HashSum -= HashOf(entry.Key, entry.Record);
        Charge(entry.Record.Account, -1, -entry.Key.Length - entry.Small.Length);
        if (entry.Record.Large.Length > 0)
        {
            large.Free(entry.Record);
        }
    }

    private void Charge(uint account, int count, int bytes)
    {
        ref var used = ref CollectionsMarshal.GetValueRefOrAddDefault(_byAccount, account, out _);
        (Count, Bytes, used) = (Count + count, Bytes + bytes, (used.Count + count, used.Bytes + bytes));
        Invariant.Check(used is (0, 0) or (> 0, > 0));
        if (used.Count == 0)
        {
            _byAccount.Remove(account);
        }
    }
}
