using Microsoft.Extensions.Caching.Memory;
using Polly;
using Polly.CircuitBreaker;
using YamlDotNet.Serialization;
using static Scenario;

/// <summary>Bugs in published binaries. tests/Published/README.md has their sources.</summary>
public static class RealBugs
{
    public static async Task MemoryCacheSize()
    {
        // A scan for expired entries could still be running at the check, between its removal and its change of the size.
        using var cache = new MemoryCache(
            new MemoryCacheOptions
            {
                SizeLimit = 10,
                TrackStatistics = true,
                ExpirationScanFrequency = TimeSpan.MaxValue,
            }
        );
        var options = new MemoryCacheEntryOptions { Size = 1 };
        cache.Set("a", 1, options);
        await InParallelAsync(() => cache.Set("a", 2, options), () => cache.Remove("a"));
        Check(cache.GetCurrentStatistics()!.CurrentEstimatedSize == cache.Count, "the size has drifted");
    }

    /// <summary>All serializers of a contract resolver share this table. It grows at its 32nd name.</summary>
    public static Task JsonNameTableGrows()
    {
        var name = IsFixed ? "Newtonsoft.Json.DefaultJsonNameTable" : "Newtonsoft.Json.Utilities.PropertyNameTable";
        var table = Activator.CreateInstance(typeof(Newtonsoft.Json.JsonConvert).Assembly.GetType(name, throwOnError: true)!)!;
        var add = table.GetType().GetMethod("Add")!.CreateDelegate<Func<string, string>>(table);
        var get = table.GetType().GetMethod("Get")!.CreateDelegate<Func<char[], int, int, string?>>(table);
        for (var number = 0; number < 31; number++)
        {
            add($"name{number}");
        }

        return InParallelAsync(() => add("last"), () => get([(char)Random.Shared.Next('0', 'z')], 0, 1));
    }

    public static Task PollyBreakerReset()
    {
        var breaker = Policy.HandleResult(false).CircuitBreaker(1, TimeSpan.FromHours(1));
        breaker.Execute(() => false);
        return InParallelAsync(breaker.Reset, () => Policy.Handle<BrokenCircuitException>().Fallback(() => { }).Execute(Call));

        void Call() => breaker.Execute(() => true);
    }

    public static Task YamlDotNetObjectFactory()
    {
        var deserializer = new DeserializerBuilder().Build();
        return InParallelAsync(() => deserializer.Deserialize<Item>("Id: 1"), () => deserializer.Deserialize<Item>("Id: 2"));
    }

    public sealed class Item
    {
        public int Id { get; set; }
    }
}
