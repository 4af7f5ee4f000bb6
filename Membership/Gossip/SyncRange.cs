namespace Wetware.Membership.Gossip;

/// <summary>
/// A part of a view (a node's list of live members), used to find the differences between two views. It contains the members whose short
/// names (the last 64 bits of their peer ids) start with the given hexadecimal digits. It is described by the fingerprints (hashes) of
/// its sixteen sub-parts, or by the ids of its members' records if it is small.
/// </summary>
/// <param name="Depth">How many leading digits the members' short names share.</param>
/// <param name="Prefix">Those digits.</param>
/// <param name="Prints">Sixteen fingerprints; empty if <paramref name="Digests"/> lists the part.</param>
/// <param name="Digests">The ids of the records of all members in the part; empty if <c>Prints</c> describes it.</param>
internal sealed record SyncRange(int Depth, ulong Prefix, IReadOnlyList<uint> Prints, IReadOnlyList<Digest> Digests)
{
    /// <summary>The number of sub-parts: one per digit.</summary>
    public const int FanOut = 16;

    /// <summary>The number of digits in a short name. Each has four bits.</summary>
    public const int DepthMax = 16;

    internal bool Covers(ulong tail) => Depth == 0 || tail >> (64 - (4 * Depth)) == Prefix;

    internal int ChildOf(ulong tail) => (int)(tail >> (60 - (4 * Depth))) & (FanOut - 1);
}
