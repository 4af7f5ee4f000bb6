namespace Wetware.Queue.Storage;

internal enum ReadKind
{
    /// <summary>One record, which the page cache can provide without a wait.</summary>
    Block,

    /// <summary>A whole file, which another thread reads and verifies.</summary>
    Chunk,
}
