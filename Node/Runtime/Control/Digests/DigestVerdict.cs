using Wetware.Core;
using Wetware.Protocol;

namespace Wetware.Host.Control.Digests;

/// <summary>What a replica concludes from the digests (state hashes) of the other members.</summary>
/// <param name="State">Whether the replicas agree and, if not, which side has the majority.</param>
/// <param name="Finding">What differs, and what follows from it; empty if nothing does.</param>
/// <param name="IsRepairable">
/// Whether it is safe to discard the replica and copy it from the others: a majority that runs the same build has another state.
/// </param>
internal sealed record DigestVerdict(DigestState State, string Finding, bool IsRepairable = false)
{
    public static DigestVerdict Agreed { get; } = new(DigestState.Agreed, "");

    /// <summary>Judges a replica.</summary>
    /// <param name="self">The member that has the replica.</param>
    /// <param name="own">The build of that member.</param>
    /// <param name="voters">The voters of the group.</param>
    /// <param name="comparisons">The replica's comparisons with other members, at most one for each.</param>
    public static DigestVerdict Of(
        NodeId self,
        Release own,
        IReadOnlyList<NodeId> voters,
        IReadOnlyCollection<DigestComparison> comparisons
    )
    {
        var differing = comparisons.Where(static one => one.Differs).OrderBy(static one => one.Member).ToArray();
        if (differing.Length == 0)
        {
            return Agreed;
        }

        var found = $"digest mismatch: {string.Join(", ", differing.Select(one => Describe(one, own)))}";
        // Count only members that agree at or after the first mismatch. Agreement before it proves nothing.
        var since = differing.Min(static one => one.Since);
        if (IsMajority(comparisons.Where(one => !one.Differs && one.Theirs.Index >= since).Select(static one => one.Member).Append(self)))
        {
            return new(DigestState.OthersDiffer, $"{found}. A majority of the voters has the state of this node");
        }

        // The others form a majority only if they have the same digest at the same entry.
        var majority = differing
            .GroupBy(static one => one.Theirs)
            .FirstOrDefault(same => IsMajority(same.Select(static one => one.Member)));
        if (majority is null)
        {
            return new(
                DigestState.Disputed,
                $"{found}. No majority has one state, so this node serves no data, and nothing is overwritten; see docs/operate/recovery.md"
            );
        }

        return IsMajority(majority.Where(one => one.Release == own).Select(static one => one.Member))
            ? new(
                DigestState.Diverged,
                $"{found}. This node is in the minority: it serves no data until it is repaired",
                IsRepairable: true
            )
            : new(
                DigestState.Diverged,
                $"{found}. This node runs {own} and is in the minority, so it serves no data. The builds differ, so nothing is "
                    + "overwritten; see docs/operate/upgrade.md"
            );

        bool IsMajority(IEnumerable<NodeId> members) => members.Count(voters.Contains) > voters.Count / 2;
    }

    private static string Describe(DigestComparison one, Release own) =>
        $"member {one.Member}{(one.Release == own ? "" : $" ({one.Release})")} has {one.Theirs.Digest:x16} at index {one.Theirs.Index}, "
        + $"where this node has {one.Ours:x16}";
}
