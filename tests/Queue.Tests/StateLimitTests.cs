using Wetware.Protocol.Health;
using Wetware.Protocol.Queues;

namespace Wetware.Queue.Tests;

public sealed class StateLimitTests
{
    [Theory]
    [InlineData(0u, 1, 1, QueueLimits.KeyValuesMax)]
    [InlineData(7u, 1, 1, QueueLimits.AccountKeysMax)]
    [InlineData(0u, 400, 401, QueueLimits.KeyValueBytesTotalMax)]
    [InlineData(7u, 400, 401, QueueLimits.AccountKeyBytesMax)]
    public void The_fullest_limit_is_the_one_that_such_keys_reach_first(uint account, int valueBytes, long used, long max)
    {
        using var state = new QueueState(PayloadOptions.InMemory);
        state.Keys.Put("k"u8, new byte[valueBytes], expires: 0, account);
        var fullest = StateLimits.Fullest(state);
        Assert.Equal((used, max), (fullest.Used, fullest.Max));
    }

    [Fact]
    public void The_warning_begins_at_four_fifths()
    {
        Assert.Null(new LimitUse("keys", 799, 1_000).Warn(default));
        var warning = new LimitUse("keys", 800, 1_000).Warn(default)!;
        Assert.Equal((ConditionSeverity.Warning, "80 % of the limit of 1000 keys are used"), (warning.Severity, warning.Message));
    }
}
