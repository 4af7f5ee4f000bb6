using FsCheck.Fluent;
using Microsoft.Extensions.Configuration;
using Wetware.Client;
using Wetware.Protocol.Queues;
using Wetware.Testing;

namespace Wetware.Host.Tests.Queues;

public sealed class PrefetchWindowTests
{
    private static readonly FsCheck.Gen<Load> s_loads =
        from concurrency in Gen.Elements(1, 2, 16, 64)
        from exponent in Gen.Choose(-20, 40)
        from latency in Gen.Choose(1, 40)
        select new Load(concurrency, Math.Pow(10, exponent / 10.0), latency);

    [Fact]
    public void The_window_is_nearly_as_fast_as_the_largest_fixed_one() =>
        Property.Check(s_loads, static load => Run(load, null).Rate >= 0.85 * Run(load, QueueLimits.LeaseCountMax).Rate, cases: 60);

    [Fact]
    public void With_steady_handlers_no_message_waits_until_it_must_go_back() =>
        Property.Check(s_loads, static load => Run(load, null) is var run && run.Waited <= run.Window.Patience, cases: 60);

    [Theory]
    [InlineData(16, 63.0957, 6)]
    [InlineData(64, 199.5262, 17)]
    [InlineData(64, 199.5262, 21)]
    public void Handlers_that_return_together_get_only_what_they_start_in_time(int concurrency, double handlerMs, int latencyMs)
    {
        var run = Run(new(concurrency, handlerMs, latencyMs), null);

        Assert.InRange(run.Waited, TimeSpan.FromTicks(1), run.Window.Patience);
    }

    [Fact]
    public void Slow_handlers_get_no_message_that_they_cannot_start() =>
        Property.Check(
            s_loads.Where(static load => load.HandlerMs > 13 * load.LatencyMs),
            static load => Run(load, null).Waited == TimeSpan.Zero,
            cases: 30
        );

    [Fact]
    public void The_window_is_closed_at_first_beyond_its_bytes_and_after_a_return()
    {
        Assert.Equal(0, new PrefetchWindow(16, PrefetchWindow.OverlappedLatencies).SizeAt(0));
        var window = Run(new(16, 0.01, 3), null).Window;
        Assert.Equal(QueueLimits.LeaseCountMax, window.SizeAt(PrefetchWindow.BytesMax - 1));
        Assert.Equal(0, window.SizeAt(PrefetchWindow.BytesMax));
        window.Leased(TimeSpan.FromMilliseconds(3), LeaseHint.None);
        Assert.Equal(PrefetchWindow.UnreturnableMax, window.SizeAt(0));
        window.Close();
        Assert.Equal(0, window.SizeAt(0));
    }

    [Fact]
    public void A_prefetch_is_fixed_only_if_it_is_set()
    {
        Assert.True((new HandlerOptions() with { Concurrency = 2 }) is { Prefetch: 8, FixedPrefetch: null });
        Assert.True((new HandlerOptions { Prefetch = 8 } with { Concurrency = 2 }) is { FixedPrefetch: 8 });
    }

    [Theory]
    [InlineData("Concurrency=16", null)]
    [InlineData("Prefetch=8", 8)]
    [InlineData("Prefetch=3", 3)]
    public void Configuration_fixes_only_the_options_that_it_names(string setting, int? prefetch)
    {
        var section = new ConfigurationBuilder().AddCommandLine([setting]).Build();

        Assert.Equal(prefetch, section.Get<HandlerOptions>()!.FixedPrefetch);
        Assert.Equal(prefetch, section.Get<ConsumeOptions>()!.FixedPrefetch);
        Assert.Null(section.Get<WetwareClientOptions>()!.ExplicitOutageMax);
    }

    [Fact]
    public void Reading_the_prefetch_changes_neither_equality_nor_a_later_setting()
    {
        var read = new HandlerOptions();
        var shown = read.Prefetch;

        Assert.Equal(new HandlerOptions(), read);
        Assert.Equal(shown, (read with { Prefetch = shown }).FixedPrefetch);
    }

    /// <summary>Drains an endless backlog with one lease in flight, and measures the second half.</summary>
    private static (double Rate, TimeSpan Waited, PrefetchWindow Window) Run(Load load, int? prefetch)
    {
        const int Messages = 32_000;
        var window = new PrefetchWindow(load.Concurrency, PrefetchWindow.OverlappedLatencies);
        var (duration, latency) = (TimeSpan.FromMilliseconds(load.HandlerMs), TimeSpan.FromMilliseconds(load.LatencyMs));
        var (waiting, running) = (new Queue<TimeSpan>(), new Queue<TimeSpan>());
        var (now, half, waited, replyAt) = (TimeSpan.Zero, TimeSpan.Zero, TimeSpan.Zero, TimeSpan.Zero);
        for (int handled = 0, asked = 0; handled < Messages; )
        {
            var (size, filled) = (prefetch ?? window.SizeAt(0), running.Count + waiting.Count - load.Concurrency);
            if (asked == 0 && filled <= size / 2)
            {
                (asked, replyAt) = (Math.Min(size - filled, QueueLimits.LeaseCountMax), now + latency);
            }

            if (asked > 0 && (running.Count == 0 || replyAt < running.Peek() + duration))
            {
                now = replyAt;
                window.Leased(latency, LeaseHint.Backlog);
                for (; asked > 0; asked--)
                {
                    waiting.Enqueue(now);
                }
            }
            else
            {
                now = running.Peek() + duration;
                window.Finish(now, running.Dequeue());
                (half, waited) = ++handled == Messages / 2 ? (now, TimeSpan.Zero) : (half, waited);
            }

            while (running.Count < load.Concurrency && waiting.TryDequeue(out var since))
            {
                waited = now - since > waited ? now - since : waited;
                window.Start(now);
                running.Enqueue(now);
            }
        }

        return (Messages / 2.0 / (now - half).TotalSeconds, waited, window);
    }

    private sealed record Load(int Concurrency, double HandlerMs, int LatencyMs);
}
