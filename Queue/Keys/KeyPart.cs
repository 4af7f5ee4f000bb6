using Wetware.Core;

namespace Wetware.Queue.Keys;

/// <summary>The keys of consecutive leaves, as a snapshot has stored them.</summary>
/// <param name="File">A checksum, and the keys with their small values.</param>
/// <param name="Count">The number of keys.</param>
/// <param name="Leaves">The numbers of the leaves, in their order.</param>
/// <param name="Version">The part is outdated once one of its leaves has a higher <see cref="KeyLeaf.Version"/>.</param>
/// <param name="HasLargeValues">
/// Whether the part refers to values in payload chunks. A snapshot with few payloads has no chunks, and so cannot reuse such a part.
/// </param>
internal sealed record KeyPart(IStoredBytes File, int Count, int[] Leaves, int Version, bool HasLargeValues);
