namespace Wetware.Queue.Storage;

/// <summary>Bytes that are stored in an arena or a <see cref="BlockQueue"/>. The empty block takes no memory.</summary>
/// <param name="Chunk">The index of the chunk.</param>
/// <param name="Start">The position in the chunk.</param>
/// <param name="Length">The number of stored bytes.</param>
internal readonly record struct Block(int Chunk, int Start, int Length)
{
    public static Block Empty => default;
}
