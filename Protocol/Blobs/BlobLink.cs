using Wetware.Core.Multiformats;

namespace Wetware.Protocol.Blobs;

/// <summary>A link to a part of a blob, which is stored as a tree of blocks.</summary>
/// <param name="Cid">The content id of the block at the top of the part.</param>
/// <param name="Size">The number of bytes of the blob's content that the part covers.</param>
/// <param name="TreeSize">Bytes of its block and of all blocks below it.</param>
internal readonly record struct BlobLink(Cid Cid, long Size, long TreeSize);
