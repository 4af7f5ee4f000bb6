namespace Wetware.Queue.Storage;

/// <summary>Blocks of bytes that never change and can be on disk, by their numbers.</summary>
internal interface IBlocks
{
    /// <summary>Stores a copy of at least one byte, and returns its number.</summary>
    uint Add(ReadOnlySpan<byte> bytes);

    /// <summary>A block. Valid until the next block or payload is read, added or freed.</summary>
    /// <exception cref="IOException">It cannot be read from the disk.</exception>
    ReadOnlySpan<byte> Read(uint number);

    void Free(uint number);
}
