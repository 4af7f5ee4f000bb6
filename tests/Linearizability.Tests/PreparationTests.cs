using Wetware.Linearizability.Engine;

namespace Wetware.Linearizability.Tests;

/// <summary>The passes over a history before its search.</summary>
public sealed class PreparationTests
{
    private static readonly CheckOptions s_late = new() { Timeout = TimeSpan.FromTicks(1) };

    [Fact]
    public void Splitting_ends_with_the_time()
    {
        var keys = 0;
        var model = Model.Counter() with { PartitionKey = _ => keys++ };
        var history = Enumerable.Repeat(new Operation<CounterCall, long?>(0, CounterCall.Add(1), null, 0, 1), 1000).ToArray();
        Assert.Equal(Verdict.Undecided, model.Check(history, s_late).Verdict);
        Assert.InRange(keys, 0, 500);
    }

    [Fact]
    public void Translating_ends_with_the_time()
    {
        var lines = Enumerable
            .Range(0, 1000)
            .Select(i => $$"""{"process":{{i}},"f":"{{(i < 999 ? "write" : "unreached")}}","value":1,"start":0,"end":1}""");
        using var text = new StringReader(string.Join('\n', lines));
        Assert.Equal(Verdict.Undecided, HistoryFile.Read(text).Check("register", s_late).Verdict);
    }

    [Theory]
    [InlineData(5)]
    [InlineData(2000)]
    public void Sorting_is_stable_however_far_times_are_from_their_places(int spread)
    {
        var random = new Random(spread);
        long[] times = [.. Enumerable.Range(0, 2000).Select(i => (i + random.Next(spread)) / 3)];
        Assert.Equal(Enumerable.Range(0, times.Length).OrderBy(i => times[i]), StableSort.Positions(times));
    }
}
