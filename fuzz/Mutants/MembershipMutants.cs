namespace Wetware.Fuzz.Mutants;

/// <summary>Bugs in the routing table, gossip and peer sampling. Tests of clusters in virtual time must find them.</summary>
internal static class MembershipMutants
{
    /// <summary>The tests on <c>Cluster</c>, the only harness that has routing tables and encrypted frames.</summary>
    private const string Endpoints = "Wetware.Membership.Tests.Gossip.GossipEndpointTests.";

    /// <summary>The tests on <c>Simulation</c>, which has enough nodes that news must be forwarded to reach all.</summary>
    private const string Protocol = "Wetware.Membership.Tests.Gossip.SimulatedClusterTests.";

    /// <summary>The tests on <c>PexSimulation</c>, in which no failure detector helps the sampler.</summary>
    private const string Sampling = "Wetware.Membership.Tests.Pex.PexSamplingTests.";

    private static readonly (Mutant Bug, string Test)[] s_all =
    [
        (
            new(
                "older-record-replaces-newer",
                "Membership/Routing/RoutingTable.cs",
                "old.Seq, old.Server) <= 0",
                "old.Seq, old.Server) >= 0"
            ),
            Endpoints + "A_node_that_restarts_with_its_key*"
        ),
        (
            new(
                "changed-labels-not-indexed",
                "Membership/Routing/RoutingTable.cs",
                "ReindexMeta(slot, old.Profile.Meta, record.Profile.Meta);",
                ""
            ),
            Endpoints + "Labels_that_change*"
        ),
        (
            new("records-never-expire", "Membership/Gossip/GossipNode.cs", "_burials.LoseUnrenewed();", ""),
            Endpoints + "A_node_cut_off_for_longer_than_the_ttl*"
        ),
        (
            new("replayed-frame-accepted", "Membership/Gossip/Wire/ReplayWindow.cs", "|| IsMarked(number)", ""),
            Endpoints + "Every_repeated_frame*"
        ),
        (
            new(
                "leave-not-forwarded",
                "Membership/Gossip/FrameHandler.cs",
                "state.Tree.Push(record, frame.From, state.Now); return;",
                "return;"
            ),
            Protocol + "A_node_that_leaves*"
        ),
        (
            new("false-death-not-refuted", "Membership/Gossip/OwnRecord.cs", "seq >= Latest.Record.Seq", "seq > Latest.Record.Seq"),
            Protocol + "An_unreachable_node*"
        ),
        (
            new("dead-peer-stays-in-sample", "Membership/Gossip/Pex/PeerSampler.cs", "View.Missed(_partner, ref prng);", ""),
            Sampling + "When_half_of_all_die*"
        ),
        (
            new("oldest-peers-not-protected", "Membership/Gossip/Pex/PexView.cs", "Math.Min(options.Protect, _entries.Count)", "0"),
            Sampling + "Halves_that_were_cut_apart*"
        ),
    ];

    public static IEnumerable<Mutant> All => s_all.Select(static one => one.Bug);

    public static int Hunt(ulong seed) => MutantTestRunner.Hunt(s_all, seed);
}
