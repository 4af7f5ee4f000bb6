namespace Wetware.Core.Tests;

public sealed class LargeArraysTests
{
    private const long Limit = 192 << 20;

    [Theory]
    [InlineData(110, 169, false)]
    [InlineData(110, 170, true)]
    [InlineData(110, 192, true)]
    public void A_large_array_leaves_room_for_small_objects(long keptMegabytes, long committedMegabytes, bool collects) =>
        Assert.Equal(collects, LargeArrays.NeedsRoom(7 << 20, keptMegabytes << 20, committedMegabytes << 20, Limit));

    [Fact]
    public void A_heap_full_of_live_objects_is_not_collected_for_each_array() =>
        Assert.False(LargeArrays.NeedsRoom(1 << 20, kept: 180 << 20, committed: 183 << 20, Limit));
}
