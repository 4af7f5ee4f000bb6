using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Members;

namespace Wetware.Host;

/// <summary>Decides whether a node should get requests.</summary>
internal static class Readiness
{
    /// <summary>How the reason starts if the node knows no leader.</summary>
    public const string NoLeader = "no leader";

    private const string NoCommands = " stores no commands: ";

    /// <summary>Committed entries that a ready node may not have applied. A busy node is a few batches behind at any moment.</summary>
    private const ulong UnappliedEntriesMax = 50_000;

    /// <summary>Returns why a node with these groups is not ready; null if it is.</summary>
    public static string? WhyNot(IEnumerable<GroupStatus> groups) =>
        groups
            .Select(static group =>
                WhyNot(group) is var why && why is not null && group.Group != GroupInfo.First ? $"{why} (group {group.Group})" : why
            )
            .FirstOrDefault(static why => why is not null);

    /// <summary>
    /// Creates the check for a load balancer. Once the node was ready, only the first group counts: another node could not serve a group
    /// without a quorum either. A node that starts waits for all its groups, so that a rolling restart takes no quorum away.
    /// </summary>
    public static Func<IEnumerable<GroupStatus>, string?> NewProbe()
    {
        var wasReady = false;
        return groups =>
        {
            var why = WhyNot(wasReady ? groups.Take(1) : groups);
            wasReady |= why is null;
            return why;
        };
    }

    /// <summary>
    /// Returns the part of a node's note from where it says that full or stalled disks refuse writes; null if it does not. Such a node
    /// stays ready for a load balancer, because it serves reads, and the commands that free space.
    /// </summary>
    public static string? WhyNoWrites(string note) =>
        string.Join("; ", note.Split("; ").SkipWhile(static part => !part.Contains(NoCommands, StringComparison.Ordinal)))
            is { Length: > 0 } why
            ? why
            : null;

    public static bool LacksLeader(IEnumerable<GroupStatus> groups) => groups.Any(static group => group.Leader == NodeId.None);

    /// <summary>
    /// Describes a digest mismatch in any group, also one in which this node is with the majority; null if there is none.
    /// </summary>
    public static string? Mismatch(IEnumerable<GroupStatus> groups) =>
        groups.FirstOrDefault(static group => group.DigestState != DigestState.Agreed) is { } found
            ? (found.Note.Length > 0 ? found.Note : $"digest mismatch in group {found.Group}; see 'ww status'")
            : null;

    private static string? WhyNot(GroupStatus group) =>
        group.DigestState >= DigestState.Disputed ? Mismatch([group])
        : group.Leader == NodeId.None
            ? (
                group.Note.Length > 0
                    ? $"{NoLeader}: {group.Note.Replace(NoLeader + ": ", "", StringComparison.Ordinal)}"
                    : QuorumAdvice.NoLeader(group.Voters.Length)
            )
        : group.RepairsUpTo > LogIndex.Zero ? $"repairing the log up to entry {group.RepairsUpTo}"
        : !group.IsReady || group.Commit.Value > group.Applied.Value + UnappliedEntriesMax
            ? $"catching up: {group.Applied} of {group.Commit} entries are applied"
        : null;
}
