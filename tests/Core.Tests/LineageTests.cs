namespace Wetware.Core.Tests;

public class LineageTests
{
    /// <summary>
    /// Each kind of pair of lineages that can occur, and the relation of the first to the second. A lineage is a cluster's id, followed by
    /// the ids of the clusters from which it was recovered, and a flag for whether the cluster has been written to.
    /// </summary>
    public static TheoryData<ulong[], bool, ulong[], bool, Enum> Pairs { get; } =
        new()
        {
            { [], false, [1], true, Kinship.Same },
            { [1], true, [1], false, Kinship.Same },
            { [1], true, [2], false, Kinship.Prevails },
            { [1], false, [2], false, Kinship.Prevails },
            { [2], true, [1], false, Kinship.Prevails },
            { [2, 1], true, [1], true, Kinship.Successor },
            { [2, 1], false, [1], true, Kinship.Successor },
            { [3, 2, 1], true, [1], true, Kinship.Successor },
            { [1], true, [2], true, Kinship.Rival },
            { [2, 1], true, [3, 1], true, Kinship.Rival },
        };

    [Theory]
    [MemberData(nameof(Pairs))]
    public void Both_sides_agree_on_which_cluster_continues(ulong[] ids, bool isWritten, ulong[] others, bool isOtherWritten, Enum expected)
    {
        var kinship = (Kinship)expected;
        var (one, other) = (new Lineage([.. ids], isWritten), new Lineage([.. others], isOtherWritten));
        Assert.Equal(kinship, one.To(other));
        Assert.Equal(
            kinship switch
            {
                Kinship.Prevails => Kinship.Yields,
                Kinship.Successor => Kinship.Predecessor,
                _ => kinship,
            },
            other.To(one)
        );
    }

    [Fact]
    public void Only_the_latest_ids_are_kept()
    {
        var ids = Enumerable.Range(1, 2 * Lineage.IdsMax).Select(static id => (ulong)id).ToArray();
        Assert.Equal(ids.Take(Lineage.IdsMax), new Lineage([.. ids], isWritten: true).Ids);
    }
}
