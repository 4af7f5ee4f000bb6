using System.Collections.Concurrent;
using System.Runtime.CompilerServices;

namespace Wetware.Rpc.Tests;

using Bench = Wetware.Bench.Rpc.Generated.Bench;

public sealed class LeakTests
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(10);

    [Fact]
    public void A_leaked_reference_is_reported_with_its_origin()
    {
        var found = Collect(Lose);
        Assert.Contains(found, made => made.Contains(nameof(Lose), StringComparison.Ordinal));
        Assert.True(LeakDetector.Count >= 1);
    }

    [Fact]
    public void A_disposed_reference_is_not_a_leak()
    {
        // A later lost object proves that the garbage collector has run.
        var found = Collect(static () =>
        {
            Keep();
            Lose();
        });
        Assert.Contains(found, made => made.Contains(nameof(Lose), StringComparison.Ordinal));
        Assert.DoesNotContain(found, made => made.Contains(nameof(Keep), StringComparison.Ordinal));
    }

    [Fact]
    public void A_reference_whose_connection_has_ended_is_not_a_leak()
    {
        var found = Collect(static () =>
        {
            OutliveAsync().GetAwaiter().GetResult();
            Lose();
        });
        Assert.Contains(found, made => made.Contains(nameof(Lose), StringComparison.Ordinal));
        Assert.DoesNotContain(found, made => made.Contains(nameof(OutliveAsync), StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_origin_of_a_received_reference_is_the_call_that_asked_for_it()
    {
        await using var pair = Pair.InMemory(new BenchServer());
        using var bench = pair.Client.Bootstrap<Bench.Client>();
        LeakDetector.Found += Ignore;
        using var next = bench.Next();
        LeakDetector.Found -= Ignore;
        var origin = (await next).Node.Capability.Origin?.ToString();
        Assert.Contains(nameof(The_origin_of_a_received_reference_is_the_call_that_asked_for_it), origin, StringComparison.Ordinal);

        static void Ignore(string report) { }
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static void Lose() => _ = Capability.Serve(new CounterServer());

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static void Keep()
    {
        Capability.Serve(new CounterServer()).Dispose();
        // An error has no references, so losing it is not a leak.
        _ = Capability.Null();
    }

    private static async Task OutliveAsync()
    {
        await using var pair = Pair.InMemory(new BenchServer());
        _ = pair.Client.Bootstrap();
    }

    private static ConcurrentQueue<string> Collect(Action act)
    {
        Assert.True(LeakDetector.IsOn, "the test project's configuration turns it on");
        var found = new ConcurrentQueue<string>();
        LeakDetector.Found += found.Enqueue;
        try
        {
            act();
            var watch = System.Diagnostics.Stopwatch.StartNew();
            while (!found.Any(made => made.Contains(nameof(Lose), StringComparison.Ordinal)) && watch.Elapsed < s_patience)
            {
                GC.Collect();
                GC.WaitForPendingFinalizers();
            }

            return found;
        }
        finally
        {
            LeakDetector.Found -= found.Enqueue;
        }
    }
}
