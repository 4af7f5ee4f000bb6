using System.Numerics;
using Wetware.Core;

namespace Wetware.Linearizability.Engine;

/// <summary>
/// The configurations (search states) that a linearizability search has visited. Each is stored as a few 64-bit words: the first return
/// whose operation is not linearized yet, the model's state, the operations linearized ahead of that return, and the linearized open
/// operations (those with an unknown outcome). A new configuration is not added if a stored one differs only by having linearized a subset
/// of those open operations: the stored one has more of them left, so it allows everything that the new one does.
/// </summary>
internal sealed class Configurations
{
    private const int CapacityMin = 64;

    private ulong[] _words = new ulong[4 * CapacityMin];
    private int[] _chain = new int[CapacityMin];
    private int[] _buckets = new int[CapacityMin];
    private int _keyWords;

    public int Count { get; private set; }

    /// <summary>The number of words of a configuration.</summary>
    public int Stride { get; private set; }

    /// <summary>Whether another configuration fits within the maximum size of the one array that holds them all.</summary>
    public bool HasRoom => (long)(Count + 1) * Stride <= Limits.ConfigurationWordsMax;

    /// <summary>
    /// The estimated bytes of the stored configurations. They count twice, because an array is half empty after it has grown.
    /// </summary>
    public long Bytes => 2L * Count * ((Stride * sizeof(ulong)) + (2 * sizeof(int)));

    public void Reset(int keyWords, int openWords)
    {
        if (_buckets.Length > Math.Max(CapacityMin, 16L * Count))
        {
            (_chain, _buckets) = (new int[CapacityMin], new int[CapacityMin]);
        }

        _keyWords = keyWords;
        Stride = keyWords + openWords;
        Count = 0;
        Array.Fill(_buckets, -1);
    }

    /// <summary>A stored configuration. Valid until the next <see cref="Add"/>.</summary>
    public ReadOnlySpan<ulong> this[int id] => _words.AsSpan(id * Stride, Stride);

    /// <summary>
    /// Stores a configuration. Returns its id; -1 if a stored configuration already allows everything that this one would.
    /// </summary>
    public int Add(ReadOnlySpan<ulong> configuration)
    {
        Invariant.Check(configuration.Length == Stride, "a configuration of another search");
        var hash = Hash(configuration[.._keyWords]);
        for (var id = _buckets[hash & (_buckets.Length - 1)]; id >= 0; id = _chain[id])
        {
            if (Covers(this[id], configuration))
            {
                return -1;
            }
        }

        if (Count == _chain.Length)
        {
            Grow();
        }

        if ((Count + 1) * Stride > _words.Length)
        {
            Array.Resize(ref _words, Math.Max(_words.Length * 2, (Count + 1) * Stride));
        }

        configuration.CopyTo(_words.AsSpan(Count * Stride));
        Link(Count, hash);
        return Count++;
    }

    private bool Covers(ReadOnlySpan<ulong> met, ReadOnlySpan<ulong> other)
    {
        for (var i = 0; i < _keyWords; i++)
        {
            if (met[i] != other[i])
            {
                return false;
            }
        }

        for (var i = _keyWords; i < met.Length; i++)
        {
            if ((met[i] & ~other[i]) != 0)
            {
                return false;
            }
        }

        return true;
    }

    private static int Hash(ReadOnlySpan<ulong> key)
    {
        var hash = 0x9E3779B97F4A7C15UL;
        foreach (var word in key)
        {
            hash = BitOperations.RotateLeft((hash ^ word) * 0xD6E8FEB86659FD93UL, 29);
        }

        return (int)(hash ^ (hash >> 32));
    }

    private void Link(int id, int hash)
    {
        ref var bucket = ref _buckets[hash & (_buckets.Length - 1)];
        _chain[id] = bucket;
        bucket = id;
    }

    private void Grow()
    {
        Array.Resize(ref _chain, _chain.Length * 2);
        _buckets = new int[_chain.Length];
        Array.Fill(_buckets, -1);
        for (var id = 0; id < Count; id++)
        {
            Link(id, Hash(this[id][.._keyWords]));
        }
    }
}
