namespace Wetware.Host.Tests.Values;

/// <summary>A snapshot writes a dictionary whose keys are objects as a list of pairs.</summary>
public sealed class ObjectKeyTests
{
    [Fact]
    public void A_fault_within_a_key_is_named_by_its_member() =>
        Assert.StartsWith(
            "Grid.Layers[] has keys of the type",
            Assert.Single(Client.PayloadJson.Default.Check(typeof(Box<Dictionary<Grid, int>>), isState: true)),
            StringComparison.Ordinal
        );

    public sealed class Grid
    {
        public List<Dictionary<(int, int), string>> Layers { get; } = [];
    }
}
