using Wetware.Core.Text;

namespace Wetware.Core.Tests.Text;

/// <summary>A message has words and units. The name of the limit is in <see cref="WetwareException.Limit"/>.</summary>
public sealed class LimitTextTests
{
    [Theory]
    [InlineData("a key", 1_025, "KeyNameBytesMax", 1_024, "the key has 1,025 bytes; the limit is 1,024")]
    [InlineData("a lease", 172_800_000, "DelayMillisecondsMax", 86_400_000, "the lease is 2d; the limit is 1d")]
    [InlineData("a delay", long.MaxValue, "DelayMillisecondsMax", 1_000, "the delay is 9,223,372,036,854,775,807; the limit is 1s")]
    [InlineData("the number of partitions", 2_000, "PartitionsMax", 128, "the number of partitions is 2,000; the limit is 128")]
    public void What_is_too_large_is_reported_in_words(string what, long actual, string name, long limit, string message)
    {
        var failure = WetwareException.TooLarge(what, actual, new ExceededLimit(name, limit));
        Assert.Equal((message, new ExceededLimit(name, limit)), (failure.Message, failure.Limit));
    }

    [Fact]
    public void A_name_becomes_words() => Assert.Equal("the limit on table elements is 1,000", LimitText.Named("TableElementsMax", 1_000));
}
