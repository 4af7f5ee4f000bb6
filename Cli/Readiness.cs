using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Members;

namespace Wetware.Cli;

/// <summary>Decides whether a node should get requests. Probes over HTTP and on the command line give the same answer.</summary>
internal static class Readiness
{
    /// <summary>How the reason starts if the node knows no leader.</summary>
    public const string NoLeader = "no leader";

    /// <summary>Committed entries that a ready node may not have applied. A busy node is a few batches behind at any moment.</summary>
    private const ulong UnappliedEntriesMax = 50_000;

    /// <summary>Returns why a node with these groups is not ready; null if it is.</summary>
    public static string? WhyNot(IEnumerable<GroupStatus> groups) => groups.Select(WhyNot).FirstOrDefault(static why => why is not null);

    public static bool LacksLeader(IEnumerable<GroupStatus> groups) => groups.Any(static group => group.Leader == NodeId.None);

    private static string? WhyNot(GroupStatus group) =>
        group.Leader == NodeId.None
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
