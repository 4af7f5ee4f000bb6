using Wetware.Formats;

namespace Wetware.Host.Tests.Formats;

public class CurrentFormatTests
{
    [Fact]
    public async Task The_format_of_a_new_cluster_and_each_earlier_one_have_a_fixture()
    {
        await using var cluster = await Stories.LocalCluster.StartAsync(1);
        await cluster.Nodes[0].WhenReadyAsync(TestContext.Current.CancellationToken);
        await cluster.Nodes[0].StopAsync(TestContext.Current.CancellationToken);
        var current = ItemText.FormatOf(Path.Combine(cluster.Folder, "0"));

        var missing = Enumerable.Range(2, current - 1).Except(Fixture.Formats).ToArray();

        Assert.True(missing.Length == 0, $"format {string.Join(", ", missing)} has no fixture; run tests/Formats/record PATH/TO/ww");
    }
}
