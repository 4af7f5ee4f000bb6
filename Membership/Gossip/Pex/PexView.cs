using System.Diagnostics.CodeAnalysis;
using Wetware.Core;

namespace Wetware.Membership.Gossip.Pex;

/// <summary>
/// A small random sample of all peers, and the rules by which two samples are mixed. It is the view of a peer-sampling service (Jelasity,
/// Voulgaris, Guerraoui, Kermarrec and van Steen, "Gossip-based peer sampling", 2007) of the swapping kind: when received records overfill
/// the sample, those that were sent in return are the first to be removed, so records move and do not multiply. As in the Go implementation
/// of Wetware, the few oldest records are protected. They belong to peers that have been silent for long. If a network is split for a long
/// time, only they refer to the other side. Invariant: at most <see cref="PexOptions.View"/> records, at most one per peer, none of this
/// node.
/// </summary>
internal sealed class PexView(PexOptions options, ulong self)
{
    /// <summary>The largest age of a record, which counts the exchanges that it went through. The limit prevents an overflow.</summary>
    internal const ulong HopMax = 1 << 20;

    private readonly List<PexEntry> _entries = [];
    private readonly HashSet<ulong> _renewed = [];
    private readonly List<PexEntry> _byAge = [];
    private readonly List<PexEntry> _offer = [];

    internal int Count => _entries.Count;

    internal PexEntry this[int at] => _entries[at];

    /// <summary>The number of records that are protected from removal.</summary>
    private int Kept => Math.Min(options.Protect, _entries.Count);

    internal bool Contains(ulong tail) => IndexOf(tail) >= 0;

    /// <summary>
    /// Adds a record. Returns false if the sample is full, if the record is too long, or if the sample already has a record of that peer
    /// that is at least as recent.
    /// </summary>
    internal bool TryAdd(in PexEntry entry) => (_entries.Count < options.View || Contains(entry.Record.Tail)) && Take(in entry);

    /// <summary>
    /// Replaces a peer's record by a newer one, if the sample contains the peer. The entry's age, counted in exchanges, is reduced to at
    /// most one.
    /// </summary>
    internal void Update(SignedRecord record)
    {
        var at = IndexOf(record.Tail);
        if (at >= 0 && !_entries[at].Record.Supersedes(record))
        {
            _entries[at] = new PexEntry(record, Math.Min(_entries[at].Hop, 1));
        }
    }

    /// <summary>
    /// Marks a peer as unreachable: its record becomes the oldest. So it is protected from removal, and is sent only if there are too few
    /// others.
    /// </summary>
    internal void Silence(ulong tail)
    {
        var at = IndexOf(tail);
        if (at < 0)
        {
            return;
        }

        var oldest = 0UL;
        foreach (var entry in _entries)
        {
            oldest = Math.Max(oldest, entry.Hop);
        }

        _entries[at] = _entries[at] with { Hop = Math.Min(oldest + 1, HopMax) };
    }

    /// <summary>
    /// Chooses the peer for the next exchange. Usually this is the oldest unprotected record, so that each peer is tested in turn and dead
    /// ones are removed. With a probability of protected records / all records, it is a protected one, because that peer may have returned.
    /// Returns false if the sample is empty.
    /// </summary>
    internal bool TryPartner(ref Prng prng, [NotNullWhen(true)] out SignedRecord? partner)
    {
        partner = null;
        if (_entries.Count > 0)
        {
            var byAge = ByAge(ref prng);
            var at = (int)prng.Below((ulong)byAge.Count);
            partner = byAge[Math.Max(at, byAge.Count - 1 - Kept)].Record;
        }

        return partner is not null;
    }

    /// <summary>Removes a partner that did not answer, unless it is protected.</summary>
    internal void Missed(ulong tail, ref Prng prng)
    {
        var at = IndexOf(ByAge(ref prng), tail);
        if (at >= 0 && at < _entries.Count - Kept)
        {
            Remove(tail);
        }
    }

    /// <summary>
    /// Chooses the records for an exchange: a random selection without the oldest, which are used only if there are not enough others.
    /// The next call reuses the list.
    /// </summary>
    internal List<PexEntry> Offer(ulong to, ref Prng prng)
    {
        var byAge = ByAge(ref prng);
        Shuffle(byAge, byAge.Count - Kept, ref prng);
        _offer.Clear();
        foreach (var entry in byAge)
        {
            if (entry.Record.Tail != to && _offer.Count < options.Swap)
            {
                _offer.Add(entry);
            }
        }

        return _offer;
    }

    /// <summary>Adds the records that a peer sent in return for <paramref name="given"/>.</summary>
    internal void Merge(List<PexEntry> received, List<PexEntry> given, ref Prng prng)
    {
        _renewed.Clear();
        foreach (var entry in received)
        {
            if (Take(entry))
            {
                _renewed.Add(entry.Record.Tail);
            }
        }

        foreach (var entry in given)
        {
            if (_entries.Count > options.View && !_renewed.Contains(entry.Record.Tail))
            {
                Remove(entry.Record.Tail);
            }
        }

        Crowd(ref prng);
        for (var i = 0; i < _entries.Count; i++)
        {
            _entries[i] = _entries[i] with { Hop = Math.Min(_entries[i].Hop + 1, HopMax) };
        }

        Invariant.Check(_entries.Count <= options.View);
    }

    /// <summary>
    /// Removes records until the sample is within its size limit. With the small probability <c>Decay</c>, it removes the oldest record,
    /// and otherwise a random unprotected one.
    /// </summary>
    private void Crowd(ref Prng prng)
    {
        var surplus = _entries.Count - options.View;
        if (surplus <= 0)
        {
            return;
        }

        var byAge = ByAge(ref prng);
        var kept = Kept;
        while (surplus > 0 && kept > 0 && prng.Chance(options.Decay))
        {
            byAge.RemoveAt(byAge.Count - 1);
            kept--;
            surplus--;
        }

        Shuffle(byAge, byAge.Count - kept, ref prng);
        byAge.RemoveRange(0, surplus);
        Invariant.Check(byAge.Count == options.View);
        _entries.Clear();
        _entries.AddRange(byAge);
    }

    private void Remove(ulong tail)
    {
        var at = IndexOf(tail);
        if (at >= 0)
        {
            _entries.RemoveAt(at);
        }
    }

    private bool Take(in PexEntry entry)
    {
        if (entry.Record.Tail == self || entry.Record.IsLeave || entry.Record.Envelope.Length > Limits.PexRecordBytesMax)
        {
            return false;
        }

        var taken = entry with { Hop = Math.Min(entry.Hop, HopMax) };
        var at = IndexOf(entry.Record.Tail);
        if (at < 0)
        {
            _entries.Add(taken);
            return true;
        }

        var known = _entries[at];
        if (entry.Record.Supersedes(known.Record) || (!known.Record.Supersedes(entry.Record) && taken.Hop < known.Hop))
        {
            _entries[at] = taken;
            return true;
        }

        return false;
    }

    /// <summary>
    /// The records sorted by age, the youngest first. Records of the same age are in random order, because any other order would prefer
    /// some peers. The next call reuses the list.
    /// </summary>
    private List<PexEntry> ByAge(ref Prng prng)
    {
        _byAge.Clear();
        _byAge.AddRange(_entries);
        Shuffle(_byAge, _byAge.Count, ref prng);

        // An insertion sort, because the base library's sorts are either unstable or allocate, and a sample is small.
        for (var next = 1; next < _byAge.Count; next++)
        {
            for (var at = next; at > 0 && _byAge[at - 1].Hop > _byAge[at].Hop; at--)
            {
                (_byAge[at - 1], _byAge[at]) = (_byAge[at], _byAge[at - 1]);
            }
        }

        return _byAge;
    }

    private static void Shuffle(List<PexEntry> entries, int count, ref Prng prng)
    {
        for (var i = count - 1; i > 0; i--)
        {
            var other = (int)prng.Below((ulong)i + 1);
            (entries[i], entries[other]) = (entries[other], entries[i]);
        }
    }

    private int IndexOf(ulong tail) => IndexOf(_entries, tail);

    private static int IndexOf(List<PexEntry> entries, ulong tail)
    {
        for (var i = 0; i < entries.Count; i++)
        {
            if (entries[i].Record.Tail == tail)
            {
                return i;
            }
        }

        return -1;
    }
}
