using Wetware.Queue.Storage;

namespace Wetware.Queue.Sessions;

/// <summary>
/// The replies of command sessions. Their limit is the same for all replicas, and can exceed a replica's memory. Only a retry or a snapshot
/// reads a reply, so those beyond the replica's share go straight to disk. The chunk of such a block is minus its number in the cold store.
/// </summary>
/// <param name="cold">Null to keep all replies in memory.</param>
/// <param name="bytesMax">Returns the bytes of the replies that may be in memory.</param>
internal sealed class ReplyStore(ColdStore? cold = null, Func<long>? bytesMax = null)
{
    /// <summary>A reply of up to this many bytes stays in memory, because its place on disk would take as much.</summary>
    private const int SmallBytesMax = Limits.ArenaBlockBytesMin;

    private readonly Arena _arena = new();
    private long _coldBytes;

    /// <inheritdoc cref="Arena.BytesHeld"/>
    public long BytesHeld => _arena.BytesHeld;

    /// <summary>The bytes of all replies, in memory or on disk.</summary>
    public long BytesUsed => _arena.BytesUsed + _coldBytes;

    public Block Store(ReadOnlySpan<byte> reply)
    {
        if (cold is not { HasFiles: true } || reply.Length <= SmallBytesMax || _arena.BytesUsed + reply.Length <= bytesMax!())
        {
            return _arena.Store(reply);
        }

        _coldBytes += reply.Length;
        return new(-(int)cold.Add(reply), 0, reply.Length);
    }

    /// <summary>A reply, valid until it is freed.</summary>
    /// <exception cref="IOException">It cannot be read from the disk.</exception>
    public ReadOnlySpan<byte> Read(in Block block) => IsCold(block) ? cold!.Read((uint)-block.Chunk).ToArray() : _arena.Read(block);

    public void Free(in Block block)
    {
        if (IsCold(block))
        {
            _coldBytes -= block.Length;
            cold!.Free((uint)-block.Chunk);
        }
        else
        {
            _arena.Free(block);
        }
    }

    /// <summary>Returns a copy that any thread can read until <see cref="Release"/>. The cold store must be frozen as long.</summary>
    public Frozen Freeze(ColdStore.Frozen frozenCold) => new(_arena.Freeze(), frozenCold);

    public void Release() => _arena.Release();

    /// <inheritdoc cref="Arena.Trim"/>
    public void Trim() => _arena.Trim();

    private static bool IsCold(in Block block) => block is { Length: > 0, Chunk: < 0 };

    /// <summary>The replies as they were at a freeze.</summary>
    internal sealed class Frozen(Arena arena, ColdStore.Frozen cold)
    {
        /// <summary>A reply, valid until the next read.</summary>
        public ReadOnlySpan<byte> Read(in Block block) => IsCold(block) ? cold.Read((uint)-block.Chunk) : arena.Read(block);
    }
}
