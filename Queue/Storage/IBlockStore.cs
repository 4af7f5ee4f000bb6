namespace Wetware.Queue.Storage;

/// <summary>
/// Immutable blocks of bytes that can be on disk, by their numbers. Those of the <see cref="ColdStore"/> are local to a replica, and those
/// of a packed queue are replicated state.
/// </summary>
internal interface IBlockStore
{
    /// <summary>Stores a copy of <c>bytes</c>, which must not be empty, as a new block. Returns the block's number.</summary>
    uint Add(ReadOnlySpan<byte> bytes);

    /// <summary>A block. Valid until the next block or payload is read, added or freed.</summary>
    /// <exception cref="IOException">It cannot be read from the disk.</exception>
    ReadOnlySpan<byte> Read(uint number);

    /// <summary>Prefetches a block for the next command. Returns whether it can be read without a wait.</summary>
    bool Prefetch(uint number);

    void Free(uint number);
}
