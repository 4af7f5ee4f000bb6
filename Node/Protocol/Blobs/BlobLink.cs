using Wetware.Core.Multiformats;

namespace Wetware.Protocol.Blobs;

/// <summary>A part of a blob.</summary>
/// <param name="Cid">Its block.</param>
/// <param name="Size">Bytes of its content.</param>
/// <param name="TreeSize">Bytes of its block and of all blocks below it.</param>
internal readonly record struct BlobLink(Cid Cid, long Size, long TreeSize);
