using System.Numerics;
using Wetware.Core;

namespace Wetware.Host.Consensus.StateMachines;

/// <summary>
/// The digests (state hashes) of a replica after its latest entries, so that replicas can be compared while they apply more. Owned by the
/// Raft loop.
/// </summary>
internal sealed class DigestHistory
{
    /// <summary>
    /// The number of recent entries whose digests are kept, at 16 bytes each. Replicas that are further apart are compared in a later
    /// round.
    /// </summary>
    public const int EntriesMax = 4096;

    // A ring by log index. Invariant: its length is a power of two, and it has the last _count entries up to _last.
    private (Term Term, ulong Digest)[] _ring = new (Term, ulong)[1];
    private LogIndex _last;
    private int _count;

    /// <summary>
    /// Records the digest after an entry or a snapshot. If the index does not follow the last one, the earlier digests are forgotten.
    /// </summary>
    public void Add(LogIndex index, Term term, ulong digest)
    {
        _count = index == _last.Next ? _count : 0;
        if (_count == _ring.Length && _count < EntriesMax)
        {
            Resize(2 * _count);
        }

        _ring[Slot(index.Value, _ring.Length)] = (term, digest);
        _last = index;
        _count = Math.Min(_count + 1, _ring.Length);
    }

    /// <summary>
    /// The digest at an index, or at the last applied index if the replica has not reached that index; null if it is not known.
    /// </summary>
    public ReplicaDigest? UpTo(LogIndex index)
    {
        var found = index < _last ? index : _last;
        if (_last - found >= (ulong)_count)
        {
            return null;
        }

        var (term, digest) = _ring[Slot(found.Value, _ring.Length)];
        return new(found, term, digest);
    }

    /// <summary>Keeps only the last digest, for a group that is idle.</summary>
    public void Trim()
    {
        if (_ring.Length > 1)
        {
            _count = Math.Min(_count, 1);
            Resize(1);
        }
    }

    private static int Slot(ulong index, int length) => (int)(index & (ulong)(length - 1));

    private void Resize(int length)
    {
        Invariant.Check(BitOperations.IsPow2(length) && _count <= length);
        var ring = new (Term, ulong)[length];
        for (var back = 0UL; back < (ulong)_count; back++)
        {
            ring[Slot(_last.Value - back, length)] = _ring[Slot(_last.Value - back, _ring.Length)];
        }

        _ring = ring;
    }
}
