namespace Wetware.Queue.Storage;

internal enum ReadKind
{
    /// <summary>A read of one stored payload or block, which the operating system's page cache may provide without a wait.</summary>
    Block,

    /// <summary>A read of a whole file of payloads, which another thread reads and verifies.</summary>
    Chunk,
}
