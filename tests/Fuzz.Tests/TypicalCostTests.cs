using Wetware.Bench.Measurements;

namespace Wetware.Fuzz.Tests;

public sealed class TypicalCostTests
{
    private const int Batch = 8;

    [Theory]
    [InlineData(3)]
    [InlineData(7)]
    [InlineData(32)]
    public void A_periodic_job_does_not_count(int callsPerJob) => Assert.Equal(96, CostOf(call => 96 + Every(callsPerJob, call, 12_000)));

    [Theory]
    [InlineData(1, 896)]
    [InlineData(2, 496)]
    [InlineData(Batch, 196)]
    public void The_cost_of_a_batch_is_shared_among_its_calls(int calls, double expected) =>
        Assert.Equal(expected, CostOf(call => 96 + Every(calls, call + 1, 800) + Every(5, call, 12_000)));

    private static long Every(int calls, int call, long bytes) => call % calls == 0 ? bytes : 0;

    private static double CostOf(Func<int, long> cost) => TypicalCost.Of(Enumerable.Range(0, 25 * Batch).Select(cost), Batch);
}
