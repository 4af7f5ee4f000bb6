using System.Runtime.CompilerServices;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Queue;

/// <summary>
/// The keys with their values, in the order of their bytes. A command that changes keys gets the next revision. A key that expires gets one
/// of its own. The slot of a key is not replicated state.
/// Invariant: <see cref="HashSum"/> is the sum of the hashes of all keys.
/// </summary>
/// <param name="bytes">Stores the keys and the small values.</param>
/// <param name="large">Stores the other values.</param>
/// <param name="changes">Records their changes.</param>
internal sealed class KeyTable(Arena bytes, LargeValues large, ChangeLog changes)
{
    /// <summary>Bytes of memory for the record of a key and its place in the order.</summary>
    private const long OverheadBytes = 120;

    /// <summary>Bytes of memory that a large value takes while it is on disk.</summary>
    private const long LargeOverheadBytes = 40;

    private readonly PagedArray<KeyRecord> _slots = new(PagedArray<KeyRecord>.PageLength);
    private readonly byte[] _probe = new byte[QueueLimits.KeyNameBytesMax + 1];
    private int _probeLength;
    private readonly Dictionary<uint, int> _byAccount = [];
    private readonly Dictionary<uint, long> _bytesByAccount = [];
    private SortedSet<int>? _byKey;
    private SortedSet<int>? _byTime;
    private int _used = 1;
    private int _free;
    private bool _isChanging;

    /// <summary>The recent changes of this replica.</summary>
    public ChangeLog Changes { get; } = changes;

    public LargeValues Large => large;

    public int Count { get; private set; }

    /// <summary>The revision of the last change.</summary>
    public ulong Revision { get; private set; }

    public ulong HashSum { get; private set; }

    public long BytesHeld => ((long)_slots.Length * Unsafe.SizeOf<KeyRecord>()) + Changes.BytesHeld;

    /// <summary>About how many bytes of memory the keys need.</summary>
    public long BytesNeeded => bytes.BytesUsed + (Count * OverheadBytes) + (large.Count * LargeOverheadBytes);

    /// <summary>When the next key expires; 0 for never.</summary>
    public ulong NextDue => _byTime is { Count: > 0 } ? _slots[_byTime.Min].Expires : 0;

    private SortedSet<int> ByKey => _byKey ??= new(Comparer<int>.Create(CompareKeys));

    private SortedSet<int> ByTime => _byTime ??= new(Comparer<int>.Create(CompareTimes));

    public ref readonly KeyRecord this[int slot] => ref _slots[slot];

    /// <summary>The number of keys that an account has created.</summary>
    public int CountOf(uint account) => _byAccount.GetValueOrDefault(account);

    /// <summary>The bytes of these keys and their values in memory.</summary>
    public long BytesOf(uint account) => _bytesByAccount.GetValueOrDefault(account);

    /// <summary>The slot of a key; 0 if it does not exist.</summary>
    public int Find(ReadOnlySpan<byte> key)
    {
        Probe(key);
        return ByKey.TryGetValue(0, out var slot) ? slot : 0;
    }

    /// <summary>The value of a key. Valid until the next change, and until the next value or payload is read.</summary>
    /// <exception cref="IOException">It cannot be read from the disk.</exception>
    public ReadOnlySpan<byte> ValueOf(int slot) =>
        _slots[slot].Large.Length > 0 ? large.Read(_slots[slot]) : bytes.Read(_slots[slot].Value);

    /// <summary>Stores a copy of a large value, and frees its old place.</summary>
    public void Move(int slot, ReadOnlySpan<byte> value)
    {
        ref var record = ref _slots.Own(slot);
        var place = large.Add(record.Revision, value);
        large.Free(record);
        record.Large = place;
        Invariant.Check(large.Claim(slot, record));
    }

    /// <summary>The slots from a key on, in order. Valid until the next change or search.</summary>
    /// <param name="key">The key.</param>
    /// <param name="isAfter">Whether the key itself is left out.</param>
    public IEnumerable<int> From(ReadOnlySpan<byte> key, bool isAfter)
    {
        Probe(key);
        if (isAfter)
        {
            // The next possible key.
            _probe[_probeLength++] = 0;
        }

        return Count == 0 ? [] : ByKey.GetViewBetween(0, int.MaxValue);
    }

    /// <summary>Sets the value of a key.</summary>
    /// <param name="key">The key.</param>
    /// <param name="value">The value.</param>
    /// <param name="expires">When the key is deleted; 0 for never.</param>
    /// <param name="account">Who creates the key, if it does not exist.</param>
    public void Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, ulong expires, uint account)
    {
        BeginChange();
        var slot = Find(key);
        if (slot == 0)
        {
            slot = Add(key, account);
        }
        else
        {
            Forget(slot);
        }

        ref var record = ref _slots.Own(slot);
        Invariant.Check(record is { Hash: 0, ValueLength: 0 } && record.Revision <= Revision);
        (record.Revision, record.Expires) = (Revision, expires);
        Store(ref record, key, value);
        Invariant.Check(Seal(slot, ref record));
        Changes.Add(Revision, key, value, expires, isDeleted: false);
    }

    /// <summary>Removes a key.</summary>
    /// <returns>False if it does not exist.</returns>
    public bool Delete(ReadOnlySpan<byte> key)
    {
        var slot = Find(key);
        if (slot == 0)
        {
            return false;
        }

        BeginChange();
        Remove(slot);
        return true;
    }

    /// <summary>Removes the keys whose time is over.</summary>
    public void Expire(ulong clock)
    {
        while (_byTime is { Count: > 0 } && _slots[_byTime.Min].Expires <= clock)
        {
            Revision++;
            Remove(_byTime.Min);
        }
    }

    /// <summary>Must be called at the end of each command.</summary>
    public void EndChange()
    {
        Invariant.Check(Count == (_byKey?.Count ?? 0) && (_byTime?.Count ?? 0) <= Count);
        _isChanging = false;
    }

    /// <summary>Returns a copy of all slots that can be read until <see cref="Release"/>. Some of them are free.</summary>
    public PagedArray<KeyRecord> Freeze() => _slots.Freeze();

    public void Release() => _slots.Release();

    /// <summary>Adds a key from a snapshot.</summary>
    /// <returns>False if the table contains the key already.</returns>
    public bool Restore(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, ulong revision, ulong expires, uint account)
    {
        if (Find(key) != 0)
        {
            return false;
        }

        var slot = Add(key, account);
        ref var record = ref _slots.Own(slot);
        (record.Revision, record.Expires) = (revision, expires);
        Store(ref record, key, value);
        return Seal(slot, ref record);
    }

    /// <summary>Adds a key from a snapshot, whose large value stays there.</summary>
    /// <returns>False if the table contains the key or its value already.</returns>
    public bool Restore(ReadOnlySpan<byte> key, in KeyRecord saved)
    {
        if (Find(key) != 0)
        {
            return false;
        }

        var slot = Add(key, saved.Account);
        ref var record = ref _slots.Own(slot);
        record = saved with { Key = record.Key };
        return Seal(slot, ref record);
    }

    /// <summary>Sets the revision from a snapshot. Earlier changes are unknown.</summary>
    public void RestoreRevision(ulong revision)
    {
        Invariant.Check(revision >= Revision && !_isChanging);
        Revision = revision;
        Changes.Forget(revision);
    }

    private void BeginChange()
    {
        if (!_isChanging)
        {
            Revision++;
            _isChanging = true;
        }
    }

    private int Add(ReadOnlySpan<byte> key, uint account)
    {
        Invariant.Check(Count < QueueLimits.KeyValuesMax);
        var slot = _free;
        if (slot != 0)
        {
            _free = _slots[slot].Next;
        }
        else
        {
            slot = _used++;
            if (slot == _slots.Length)
            {
                _slots.Extend();
            }
        }

        _slots.Own(slot) = new KeyRecord { Key = bytes.Store(key), Account = account };
        _byAccount[account] = CountOf(account) + 1;
        Invariant.Check(ByKey.Add(slot));
        Count++;
        return slot;
    }

    private void Remove(int slot)
    {
        Changes.Add(Revision, bytes.Read(_slots[slot].Key), [], expires: 0, isDeleted: true);
        Forget(slot);
        Invariant.Check(ByKey.Remove(slot));
        ref var record = ref _slots.Own(slot);
        bytes.Free(record.Key);
        var left = CountOf(record.Account) - 1;
        Invariant.Check(left >= 0);
        _ = left == 0 ? _byAccount.Remove(record.Account) : (_byAccount[record.Account] = left) > 0;
        record = new KeyRecord { Next = _free };
        _free = slot;
        Count--;
    }

    /// <summary>Removes the value of a key and its part of the digest.</summary>
    private void Forget(int slot)
    {
        ref var record = ref _slots.Own(slot);
        if (record.Expires > 0)
        {
            Invariant.Check(ByTime.Remove(slot));
        }

        HashSum -= record.Hash;
        Charge(record.Account, -record.Key.Length - record.Value.Length);
        bytes.Free(record.Value);
        if (record.Large.Length > 0)
        {
            large.Free(record);
        }

        (record.Value, record.Large, record.Hash) = (Block.Empty, default, 0);
    }

    private void Store(ref KeyRecord record, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        record.ValueHash = StateHash.Of(value);
        if (LargeValues.Takes(key, value.Length))
        {
            record.Large = large.Add(record.Revision, value);
        }
        else
        {
            record.Value = bytes.Store(value);
        }
    }

    /// <summary>Undoes <see cref="Forget"/> for a new value.</summary>
    /// <returns>False if that belongs to another key.</returns>
    private bool Seal(int slot, ref KeyRecord record)
    {
        var hash = StateHash.Mix(StateHash.Of(bytes.Read(record.Key)), record.ValueHash);
        record.Hash = StateHash.Mix(hash ^ record.Revision, record.Expires ^ ((ulong)record.Account << 32));
        HashSum += record.Hash;
        Charge(record.Account, record.Key.Length + record.Value.Length);
        if (record.Expires > 0)
        {
            ByTime.Add(slot);
        }

        return record.Large.Length == 0 || large.Claim(slot, record);
    }

    private void Charge(uint account, int change)
    {
        _bytesByAccount.Remove(account, out var before);
        Invariant.Check(before + change >= 0);
        if (before + change > 0)
        {
            _bytesByAccount.Add(account, before + change);
        }
    }

    private void Probe(ReadOnlySpan<byte> key)
    {
        Invariant.Check(key.Length <= QueueLimits.KeyNameBytesMax);
        key.CopyTo(_probe);
        _probeLength = key.Length;
    }

    /// <summary>Compares the keys of two slots. Slot 0 stands for the probe, and the largest number for the end.</summary>
    private int CompareKeys(int left, int right) =>
        left == right ? 0
        : left == int.MaxValue ? 1
        : right == int.MaxValue ? -1
        : KeyOf(left).SequenceCompareTo(KeyOf(right));

    private int CompareTimes(int left, int right)
    {
        var order = _slots[left].Expires.CompareTo(_slots[right].Expires);
        return order != 0 ? order : CompareKeys(left, right);
    }

    private ReadOnlySpan<byte> KeyOf(int slot) => slot == 0 ? _probe.AsSpan(0, _probeLength) : bytes.Read(_slots[slot].Key);
}
