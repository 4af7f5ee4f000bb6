namespace Wetware.Host.Tests.Values;

/// <summary>A snapshot writes a dictionary whose keys are objects as a list of pairs.</summary>
public sealed class ObjectKeyTests
{
    [Fact]
    public void A_fault_within_a_key_is_named_by_its_member()
    {
        var key = new Grid();
        key.Layers.Add(new() { [(1, 2)] = "tea" });
        var replica = Replica.Start(() => new Echo<int, Dictionary<Grid, int>>(_ => [], publishes: false));
        ((Echo<int, Dictionary<Grid, int>>)replica.Core.Machine).State.Value = new() { [key] = 1 };

        Assert.Contains("[].Layers[] has keys of the type", replica.Loss, StringComparison.Ordinal);
    }

    public sealed class Grid
    {
        public List<Dictionary<(int, int), string>> Layers { get; } = [];
    }
}
