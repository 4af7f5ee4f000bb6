using Wetware.Fuzz.Raft.Placed;

namespace Wetware.Fuzz.Tests;

[Medium]
public sealed class PlacedGroupTests
{
    /// <summary>The last move of group 2 ends at entry 525, and node 2 learns that 526 is committed before it is removed.</summary>
    [Fact]
    public void A_node_deletes_a_replica_that_has_committed_beyond_the_end_of_its_move() =>
        Assert.Null(new PlacedWorld(7047322215544690433).Run(100_000));
}
