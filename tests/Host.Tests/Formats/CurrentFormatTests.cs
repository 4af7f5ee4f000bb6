using Wetware.Formats;

namespace Wetware.Host.Tests.Formats;

public class CurrentFormatTests
{
    [Fact]
    public async Task The_format_of_a_new_cluster_and_each_earlier_one_have_a_fixture()
    {
        await using var cluster = await ClusterSteps.MeetAsync(1);
        await cluster.Nodes[0].WhenReadyAsync(TestContext.Current.CancellationToken);
        await cluster.Nodes[0].StopAsync(TestContext.Current.CancellationToken);
        var current = ItemText.FormatOf(Path.Combine(cluster.Folder, "0"));

        var missing = Enumerable.Range(2, current - 1).Except(Fixture.Formats).ToArray();

        Assert.True(missing.Length == 0, $"format {string.Join(", ", missing)} has no fixture; run tests/Formats/record PATH/TO/ww");
    }

    /// <summary>The recorded fixtures have a single node, so they contain neither a recovered group nor a spare.</summary>
    [Fact]
    public void The_stored_place_of_a_recovered_group_with_a_spare_is_read()
    {
        var stored = Convert.FromHexString(
            "0200000000000000050000000010000003020101000000000100000000000000000000000000000007000000000000000900000000000000"
        );
        var place = Replication.GroupPlace.Decode(stored);
        Assert.True(place is { Replicas: 3, Epoch: 1, IsEmptied: true, Wanted: [{ Value: 7 }], Spares: [{ Value: 9 }], Leaving: [] });
        Assert.Equal(stored, place.Encode());
    }
}
