using Wetware.Core.Multiformats;

namespace Wetware.Client;

/// <summary>A pinned blob.</summary>
/// <param name="Cid">Its id.</param>
/// <param name="Size">Bytes of its content.</param>
/// <param name="Replicas">The number of nodes that are to keep it.</param>
public sealed record BlobInfo(Cid Cid, long Size, int Replicas);
