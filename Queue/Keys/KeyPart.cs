using Wetware.Core;

namespace Wetware.Queue.Keys;

/// <summary>The keys of consecutive leaves of the key tree, as a snapshot has stored them in a separate file (a part).</summary>
/// <param name="File">The file, which holds a checksum and the keys with their small (inline) values.</param>
/// <param name="Count">The number of keys.</param>
/// <param name="Leaves">The numbers of the leaves, in their order.</param>
/// <param name="Version">The part is outdated once one of its leaves has a <see cref="KeyLeaf.Version"/> above this one.</param>
/// <param name="HasLargeValues">
/// Whether the part refers to values in payload chunks. A snapshot with few payloads has no chunks, and so cannot reuse such a part.
/// </param>
internal sealed record KeyPart(IStoredBytes File, int Count, int[] Leaves, int Version, bool HasLargeValues);
