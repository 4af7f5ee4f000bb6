namespace Wetware.Queue.Applications.Records;

/// <summary>
/// Says at which places of a <see cref="RecordLog"/> a key may be. It is a hash table with linear probing, whose slots hold 32 bits of a
/// key's hash and a place. The table has shards that are rebuilt one at a time, so growth causes no long pause. Not replicated.
/// Invariant: it lists every live place of a key, and perhaps others.
/// </summary>
/// <param name="seed">Keeps clients from choosing keys that collide.</param>
/// <param name="isLive">Whether a place still exists. A rebuild drops the others, so expiry need not read the records.</param>
internal sealed class RecordIndex(ulong seed, Func<uint, bool> isLive)
{
    /// <summary>With this many shards, one of them has about a million slots at a billion keys, and is rebuilt in milliseconds.</summary>
    private const int Shards = 1 << 10;

    /// <summary>A shard is rebuilt at this load. A miss then probes about three cache lines.</summary>
    private const double LoadMax = 0.85;

    /// <summary>The load after a rebuild. So a key takes 9.4 to 13.3 bytes.</summary>
    private const double LoadMin = 0.6;

    private const int TagShift = 32;

    // Empty until the first key. A slot is 0 if it is free. Invariant: a shard with slots has a free one.
    private (ulong[]? Slots, int Count)[] _shards = [];
    private int _swept;

    public long BytesHeld { get; private set; }

    /// <summary>Adds a place, which is not 0.</summary>
    public void Add(UInt128 key, uint place)
    {
        if (_shards.Length == 0)
        {
            _shards = new (ulong[]?, int)[Shards];
        }

        var (number, tag) = Locate(key);
        ref var shard = ref _shards[number];
        if (shard.Count + 1 > LoadMax * (shard.Slots?.Length ?? 0))
        {
            Rebuild(number, room: 1);
        }

        Insert(shard.Slots, ((ulong)tag << TagShift) | place);
        shard.Count++;
    }

    /// <summary>Replaces the content of a list by the places at which a key may be.</summary>
    public void Find(UInt128 key, List<uint> places)
    {
        places.Clear();
        var (number, tag) = Locate(key);
        if (_shards.Length == 0 || _shards[number].Slots is not { Length: > 0 } slots)
        {
            return;
        }

        for (var at = HomeOf(tag, slots.Length); slots[at] != 0; at = Next(at, slots.Length))
        {
            if (slots[at] >> TagShift == tag)
            {
                places.Add((uint)slots[at]);
            }
        }
    }

    /// <summary>Frees the slots of dead places in a share of the shards, which take turns.</summary>
    public void Sweep(double share)
    {
        for (var left = (int)Math.Ceiling(Math.Min(share, 1) * _shards.Length); left > 0; left--)
        {
            _swept = Next(_swept, Shards);
            Rebuild(_swept, room: 0);
        }
    }

    private static int HomeOf(ulong tag, int length) => (int)((tag * (ulong)length) >> TagShift);

    private static int Next(int at, int length) => at + 1 == length ? 0 : at + 1;

    private static void Insert(Span<ulong> slots, ulong entry)
    {
        var at = HomeOf(entry >> TagShift, slots.Length);
        while (slots[at] != 0)
        {
            at = Next(at, slots.Length);
        }

        slots[at] = entry;
    }

    private (int Shard, uint Tag) Locate(UInt128 key)
    {
        var hash = StateHash.Mix(StateHash.Mix((ulong)key ^ seed, (ulong)(key >> 64) + seed), seed);
        return ((int)(hash % Shards), (uint)(hash >> TagShift));
    }

    private void Rebuild(int number, int room)
    {
        var old = _shards[number].Slots.AsSpan();
        var count = 0;
        foreach (var entry in old)
        {
            if (entry != 0 && isLive((uint)entry))
            {
                old[count++] = entry;
            }
        }

        var slots = count + room == 0 ? [] : new ulong[(int)Math.Ceiling((count + room) / LoadMin)];
        foreach (var entry in old[..count])
        {
            Insert(slots, entry);
        }

        BytesHeld += sizeof(ulong) * (long)(slots.Length - old.Length);
        _shards[number] = (slots, count);
    }
}
