using System.Collections.Concurrent;
using static Wetware.Linearizability.Tests.Scenarios;

namespace Wetware.Linearizability.Tests;

/// <summary>A concurrent dictionary compares the user's keys and values while it holds a lock that no schedule controls.</summary>
public sealed class DictionaryLockTests
{
    [Theory]
    [InlineData("add")]
    [InlineData("factory")]
    [InlineData("update")]
    [InlineData("interface")]
    public void Correct_calls_pass(string how) => Passes(() => WriteAsync(how));

    [Fact]
    public void A_race_between_two_calls_is_found() =>
        Assert.Contains("an update is lost", Fails(IncrementAsync), StringComparison.Ordinal);

    private static Task WriteAsync(string how)
    {
        var (table, other) = (new ConcurrentDictionary<Key, Key>(), new ConcurrentDictionary<Key, Key>());
        return InParallelAsync(Write, Write, Write);

        void Write()
        {
            var key = new Key("tea", 1);
            switch (how)
            {
                case "add":
                    table.TryAdd(key, key);
                    break;
                case "factory":
                    table.GetOrAdd(key, one => other.GetOrAdd(one, one));
                    break;
                case "update":
                    table.AddOrUpdate(key, key, static (_, old) => old with { Count = old.Count + 1 });
                    break;
                default:
                    ((IDictionary<Key, Key>)table)[key] = key;
                    break;
            }
        }
    }

    private static async Task IncrementAsync()
    {
        var table = new ConcurrentDictionary<Key, int> { [new("tea", 1)] = 0 };
        await InParallelAsync(() => table[new("tea", 1)]++, () => table[new("tea", 1)]++);
        Assert.True(table[new("tea", 1)] == 2, "an update is lost");
    }

    private sealed record Key(string Name, int Count)
    {
        // Only the read of a field that can change is a preemption point.
        public int Count { get; set; } = Count;
    }
}
