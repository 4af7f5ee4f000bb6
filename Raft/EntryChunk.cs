using Wetware.Core;
using Wetware.Core.Threading;

namespace Wetware.Raft;

/// <summary>
/// A pooled array with the payloads of log entries, and a count of its holders: the group's <see cref="EntryMemory"/>, and each message that
/// waits to be sent with such a payload. The last holder returns the array to the pool. Safe for concurrent use.
/// </summary>
internal sealed class EntryChunk
{
    /// <summary>
    /// The byte with which a simulator overwrites a returned array, so that a use after free shows up as a damaged entry.
    /// </summary>
    private const byte Poison = 0xDD;

    private int _holders;
    private bool _poisons;

    public byte[] Bytes { get; private set; } = [];

    /// <summary>Takes over an array from <see cref="ByteArrays"/>. The caller is its first holder.</summary>
    public static EntryChunk Of(byte[] bytes, bool poisons)
    {
        var chunk = Pool<EntryChunk>.Rent();
        Invariant.Check(chunk._holders == 0);
        chunk.Bytes = bytes;
        chunk._poisons = poisons;
        chunk._holders = 1;
        return chunk;
    }

    /// <summary>Increments the reference count, which must not have dropped to zero.</summary>
    public void Hold()
    {
        var holders = Interlocked.Increment(ref _holders);
        Invariant.Check(holders > 1);
    }

    /// <summary>Decrements the reference count. If a holder never calls this, the array is garbage-collected instead of pooled.</summary>
    public void Release()
    {
        var holders = Interlocked.Decrement(ref _holders);
        Invariant.Check(holders >= 0);
        if (holders > 0)
        {
            return;
        }

        if (_poisons)
        {
            Bytes.AsSpan().Fill(Poison);
        }

        ByteArrays.Return(Bytes);
        Bytes = [];
        Pool<EntryChunk>.Return(this);
    }
}
