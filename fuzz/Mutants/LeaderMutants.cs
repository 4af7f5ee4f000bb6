namespace Wetware.Fuzz.Mutants;

/// <summary>
/// Bugs in when a node's leader sends and appends. A cluster still gives the right answers with them, only later or with more packets. So
/// they must be found by <c>BusyLeaderTests</c>, which count ticks and requests on the <c>MemberLab</c> harness.
/// </summary>
internal static class LeaderMutants
{
    private const string Tests = "Wetware.Host.Tests.Consensus.BusyLeaderTests.*";
    private const string Notices = "Node/Runtime/Consensus/Transport/CommitNotices.cs";
    private const string Batch = "Node/Runtime/Consensus/Proposals/ProposalBatch.cs";

    private static readonly (Mutant Bug, string Test)[] s_all =
    [
        (new("commit-notice-held-from-waiter", Notices, "&& _patient.Contains(message.To)", ""), Tests),
        (new("commit-notice-never-held", Notices, "_held[message.To] = message;", "links.Send(group, message);"), Tests),
        (new("large-commands-wait-for-commit", Batch, "_bytes < GatheredBytesMax &&", ""), Tests),
        (new("small-commands-never-gathered", Batch, "_bytes < GatheredBytesMax", "_bytes < 0"), Tests),
    ];

    public static IEnumerable<Mutant> All => s_all.Select(static one => one.Bug);

    public static int Hunt(ulong seed) => MutantTestRunner.Hunt(s_all, seed);
}
